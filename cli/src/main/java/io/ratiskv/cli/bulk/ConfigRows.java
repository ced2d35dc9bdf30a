package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Bytes;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Reads application settings (properties, {@code .env}, YAML and nested JSON) as rows. As in Spring, nested names are
 * joined and list elements are numbered: {@code servers[0].url}. Values are taken literally, without expansion. The
 * whole file is read into memory, since such files are small.
 */
final class ConfigRows implements RowSource {
    private final Reader in;
    private final String prefix;
    private final String separator;
    private final SpringDocuments documents;
    /** Names of the YAML and JSON sequences, of all documents. */
    private final Set<String> sequences = new HashSet<>();

    private final List<String> notes = new ArrayList<>();
    private List<Setting> settings = List.of();
    private long count;
    private Iterator<Setting> next = List.<Setting>of().iterator();

    private ConfigRows(Reader in, String prefix, SourceFormat.Details details) {
        this.in = in;
        this.prefix = prefix;
        this.separator = details.nesting();
        this.documents = new SpringDocuments(separator, details.profiles());
    }

    static RowSource properties(Reader in, String prefix, SourceFormat.Details details) throws IOException {
        ConfigRows source = new ConfigRows(in, prefix, details);
        PropertiesDocuments file = PropertiesDocuments.split(text(in));
        // Preserves the order and repeated names.
        Properties parser = new Properties() {
            private static final long serialVersionUID = 1;

            @Override
            public synchronized Object put(Object name, Object value) {
                source.add((String) name, (String) value);
                return value;
            }
        };
        for (String document : file.texts()) {
            source.documents.begin();
            try {
                parser.load(new StringReader(document));
            } catch (IllegalArgumentException malformed) {
                throw new BadRowException(
                        "a \\u is not followed by four hexadecimal digits: write a backslash as \\\\");
            }
        }
        if (source.documents.hasConditions()) {
            file.ignoredLines()
                    .forEach(line -> source.notes.add("warning: as in Spring Boot, line " + line
                            + " starts no document, because a comment is next to it"));
        }
        return source.whole();
    }

    static RowSource environment(Reader in, String prefix, SourceFormat.Details details) throws IOException {
        ConfigRows source = new ConfigRows(in, prefix, details);
        source.documents.begin();
        EnvParser.parse(text(in))
                .forEach(setting -> source.documents.add(setting.name(), setting.value(), setting.line()));
        return source.whole();
    }

    static RowSource yaml(Reader in, String prefix, SourceFormat.Details details) throws IOException {
        ConfigRows source = new ConfigRows(in, prefix, details);
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        options.setCodePointLimit(CsvParser.RECORD_CHARS_MAX);
        DumperOptions dumper = new DumperOptions();
        // Resolve no types except null, so that 'no', 010 and dates remain text.
        Yaml yaml = new Yaml(new SafeConstructor(options), new Representer(dumper), dumper, options, new Resolver() {
            @Override
            protected void addImplicitResolvers() {
                addImplicitResolver(Tag.MERGE, MERGE, "<");
                addImplicitResolver(Tag.NULL, NULL, "~nN");
            }
        });
        try {
            int number = 0;
            for (Object document : yaml.loadAll(in)) {
                number++;
                if (document == null || document.equals("")) {
                    document = Map.of();
                } else if (!(document instanceof Map || document instanceof List)) {
                    throw new BadRowException("document " + number + " is one text, not settings: write 'name: value',"
                            + " with a space after the colon");
                }
                source.documents.begin();
                source.tree("", document);
            }
        } catch (MarkedYAMLException malformed) {
            long line = malformed.getProblemMark() == null
                    ? 1
                    : malformed.getProblemMark().getLine() + 1L;
            throw new BadRowException(line, String.valueOf(malformed.getProblem()));
        } catch (YAMLException unreadable) {
            // SnakeYAML wraps the exceptions of the reader.
            if (unreadable.getCause() instanceof IOException failed) {
                throw failed;
            }
            throw new BadRowException(1, String.valueOf(unreadable.getMessage()));
        }
        return source.whole();
    }

    static RowSource map(Reader in, String prefix, SourceFormat.Details details) throws IOException {
        ConfigRows source = new ConfigRows(in, prefix, details);
        JsonReader json = new JsonReader(in);
        JsonValue document = json.value();
        json.expectEnd();
        if (!(document instanceof JsonValue.Document)) {
            throw new BadRowException(1, "settings must be an object of names and values: {\"name\": ...}");
        }
        source.documents.begin();
        source.tree("", document);
        return source.whole();
    }

    private static String text(Reader in) throws IOException {
        StringBuilder text = new StringBuilder();
        char[] part = new char[1 << 12];
        for (int length = in.read(part); length >= 0; length = in.read(part)) {
            text.append(part, 0, length);
            if (text.length() > CsvParser.RECORD_CHARS_MAX) {
                throw new BadRowException(
                        1, "a settings file may have at most " + CsvParser.RECORD_CHARS_MAX + " characters");
            }
        }
        return text.toString();
    }

    private void tree(String name, @Nullable Object value) throws BadRowException {
        if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                tree(join(name, String.valueOf(entry.getKey())), entry.getValue());
            }
        } else if (value instanceof JsonValue.Document map) {
            tree(name, map.fields());
        } else if (value instanceof JsonValue.Array array) {
            list(name, array.elements());
        } else if (value instanceof List<?> list) {
            list(name, list);
        } else if (name.isEmpty()) {
            throw new BadRowException("a setting has an empty name");
        } else if (value != null && value.getClass().isArray()) {
            throw new BadRowException("the value of " + name + " is not text: remove its tag, such as !!binary");
        } else {
            String text = value instanceof JsonValue.Text string
                    ? string.text()
                    : value instanceof JsonValue scalar ? scalar.compact() : value == null ? "" : value.toString();
            add(name, text.equals("null") && value instanceof JsonValue.Word ? "" : text);
        }
    }

    private void list(String name, List<?> elements) throws BadRowException {
        sequences.add(name);
        if (elements.isEmpty() && !name.isEmpty()) {
            // As in Spring: an empty value overrides the list of a source with lower precedence.
            add(name, "");
        }
        for (int i = 0; i < elements.size(); i++) {
            tree(name + "[" + i + "]", elements.get(i));
        }
    }

    private String join(String outer, String inner) {
        return outer.isEmpty() ? inner : outer + separator + inner;
    }

    private void add(String name, String value) {
        documents.add(name, value, ++count);
    }

    private ConfigRows whole() throws BadRowException {
        settings = documents.settings();
        notes.addAll(documents.notes());
        next = settings.iterator();
        return this;
    }

    @Override
    public Optional<SourceRow> next() {
        if (!next.hasNext()) {
            return Optional.empty();
        }
        Setting setting = next.next();
        return Optional.of(new SourceRow(Bytes.of(prefix + setting.name()), Bytes.of(setting.value()), setting.line()));
    }

    @Override
    public Set<String> lists() {
        return settings.stream()
                .map(Setting::root)
                .filter(root -> !root.isEmpty() && sequences.contains(root))
                .map(root -> prefix + root)
                .collect(Collectors.toSet());
    }

    @Override
    public List<String> notes() {
        return notes;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
