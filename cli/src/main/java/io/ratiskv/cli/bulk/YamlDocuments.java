package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.TextInput;
import io.ratiskv.cli.yaml.BoundedParser;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Reads the documents of a YAML file as maps, lists and texts. The limits on the size of a file also apply after its
 * aliases are expanded, which is checked before a document is built.
 */
final class YamlDocuments extends SafeConstructor {
    /** The largest request that a member can allow. */
    private static final int LINE_CHARS_MAX = 3 * 1024 * 1024;

    /** Bounds the recursion. SnakeYAML's own limit of 50 levels ignores aliases. */
    private static final int DEPTH_MAX = 200;

    private final Composer documents;
    private int nodes;
    private long chars;

    private YamlDocuments(String text, LoaderOptions options) {
        super(options);
        setAllowDuplicateKeys(false);
        // Resolve no types except null, so that 'no', 010 and dates remain text.
        Resolver resolver = new Resolver() {
            @Override
            protected void addImplicitResolvers() {
                addImplicitResolver(Tag.MERGE, MERGE, "<");
                addImplicitResolver(Tag.NULL, NULL, "~nN");
            }
        };
        documents = new Composer(new BoundedParser(text, LINE_CHARS_MAX, options), resolver, options);
    }

    static YamlDocuments of(String text) throws BadRowException {
        // The parser would need seconds to reach its limit.
        long fitting =
                text.lines().takeWhile(line -> line.length() <= LINE_CHARS_MAX).count();
        if (fitting < text.lines().count()) {
            throw new BadRowException(fitting + 1, "a line of YAML may have at most " + LINE_CHARS_MAX + " characters");
        }
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(TextInput.CHARS_MAX);
        return new YamlDocuments(text, options);
    }

    boolean hasNext() {
        return documents.checkNode();
    }

    @Nullable
    Object next() throws BadRowException {
        Node document = documents.getNode();
        measure(document, 0);
        return constructDocument(document);
    }

    private void measure(Node node, int depth) throws BadRowException {
        if (depth > DEPTH_MAX) {
            throw new BadRowException(
                    node.getStartMark().getLine() + 1L,
                    "an alias contains itself, or aliases are nested deeper than " + DEPTH_MAX + " levels");
        }
        chars += node instanceof ScalarNode scalar ? scalar.getValue().length() : 0;
        if (++nodes > BoundedParser.NODES_MAX || chars > TextInput.CHARS_MAX) {
            throw new BadRowException("its aliases expand the file to more than " + BoundedParser.NODES_MAX
                    + " names and values, or " + TextInput.CHARS_MAX + " characters");
        }
        if (node instanceof SequenceNode list) {
            for (Node element : list.getValue()) {
                measure(element, depth + 1);
            }
        } else if (node instanceof MappingNode map) {
            for (NodeTuple entry : map.getValue()) {
                measure(entry.getKeyNode(), depth + 1);
                measure(entry.getValueNode(), depth + 1);
            }
        }
    }
}
