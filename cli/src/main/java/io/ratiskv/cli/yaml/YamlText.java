package io.ratiskv.cli.yaml;

import io.ratiskv.cli.session.UsageException;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.resolver.Resolver;

/** Parses YAML into nodes, and rejects the characters that word processors and web pages put into copied text. */
public final class YamlText {
    private static final Pattern COMMENT = Pattern.compile("(?s)(^|\\s)#.*");
    private static final Pattern TAB_INDENT = Pattern.compile("^ *\t\\s*\\S");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ \t]]");
    private static final Pattern TYPOGRAPHIC = Pattern.compile("[\u2010-\u2015\u2018-\u201f\u00ab\u00bb\uff0c\uff1a]");
    private static final Pattern PASSWORD = Pattern.compile("(?i)pass(?!word-file)|pwd|secret");

    /** One for each user of a cluster. */
    private static final int ALIASES_MAX = 10_000;

    /** Far more than a range between two of the longest keys, with every byte escaped. */
    private static final int WORD_CHARS_MAX = 256 * 1024;

    private YamlText() {}

    /**
     * Returns the only document, or nothing if the text is empty.
     *
     * @throws UsageException with the line, if the text is malformed
     */
    public static Optional<Node> parse(String file, String text) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            checkCharacters(
                    new Place(file, i + 1), COMMENT.matcher(lines.get(i)).replaceFirst(""));
        }
        // SnakeYAML rejects some tabs that YAML allows, and no value can contain one.
        String spaced = String.join("\n", lines).replace('\t', ' ');
        List<Node> documents = new ArrayList<>();
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(ALIASES_MAX);
        try {
            Composer composer =
                    new Composer(new BoundedParser(spaced, WORD_CHARS_MAX, options), new Resolver(), options);
            while (composer.checkNode()) {
                documents.add(composer.getNode());
            }
        } catch (MarkedYAMLException e) {
            throw malformed(file, lines, e);
        } catch (YAMLException e) {
            throw new UsageException(file + " is not valid YAML: " + e.getMessage());
        }
        documents.removeIf(YamlMapping::isNull);
        if (documents.size() > 1) {
            throw new Place(file, documents.get(1).getStartMark().getLine() + 1)
                    .error("a second YAML document starts here; remove the line --- before it, and merge the sections");
        }
        return documents.stream().findFirst();
    }

    private static void checkCharacters(Place place, String line) {
        if (TAB_INDENT.matcher(line).find()) {
            throw place.error("the line is indented with a tab, which YAML forbids; indent with spaces");
        }
        if (line.startsWith("```")) {
            throw place.error("this is a code fence of Markdown; remove it");
        }
        if (!Normalizer.isNormalized(line, Normalizer.Form.NFC)) {
            throw place.error("an accent is stored apart from its letter, so a database would take the name for"
                    + " another one; type it again, or save the file in Unicode form NFC");
        }
        Matcher invisible = INVISIBLE.matcher(line);
        if (invisible.find()) {
            throw place.error("column %d has the invisible character U+%04X; delete it, or replace it with a space"
                    .formatted(invisible.start() + 1, invisible.group().codePointAt(0)));
        }
        Matcher typographic = TYPOGRAPHIC.matcher(line);
        if (typographic.find()) {
            throw place.error("column " + (typographic.start() + 1) + " has the typographic character "
                    + typographic.group() + "; replace it with the ASCII quote, hyphen, comma or colon");
        }
    }

    /** The exception's own message quotes the line, and its problem can quote a part of it. */
    private static UsageException malformed(String file, List<String> lines, MarkedYAMLException e) {
        int line = e.getProblemMark() == null
                ? 1
                : Math.min(lines.size(), e.getProblemMark().getLine() + 1);
        int start = e.getContextMark() == null
                ? line
                : Math.min(line, e.getContextMark().getLine() + 1);
        boolean isSensitive = PASSWORD.matcher(lines.get(line - 1)).find();
        return new Place(file, line)
                .error("this is not valid YAML" + (isSensitive ? "" : ": " + e.getProblem())
                        + (start < line ? " (" + e.getContext() + " from line " + start + ")" : "")
                        + "; check the indentation, the brackets and quotes, and the space after each colon, and put"
                        + " URLs in quotes"
                        + (lines.get(line - 1).matches(".*[\\[, ][*#].*")
                                ? ", and values that begin with * or #"
                                : ""));
    }
}
