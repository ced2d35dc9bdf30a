package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.cli.text.TextInput;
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
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * Reads application settings (properties, {@code .env}, YAML and nested JSON) as rows. As in Spring, nested names are
 * joined and list elements are numbered: {@code servers[0].url}. Values are taken literally, without expansion. The
 * whole file is read into memory, so its size is limited.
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
    private long nameChars;
    private Iterator<Setting> next = List.<Setting>of().iterator();

    private ConfigRows(Reader in, String prefix, SourceFormat.Details details) {
        this.in = in;
        this.prefix = prefix;
        this.separator = details.nesting();
        this.documents = new SpringDocuments(separator, details.profiles());
    }

    static RowSource properties(Reader in, String prefix, SourceFormat.Details details) throws IOException {
        ConfigRows source = new ConfigRows(in, prefix, details);
        PropertiesDocuments file = PropertiesDocuments.split(TextInput.readAll(in));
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
        EnvParser.parse(TextInput.readAll(in))
                .forEach(setting -> source.documents.add(setting.name(), setting.value(), setting.line()));
        return source.whole();
    }

    static RowSource yaml(Reader in, String prefix, SourceFormat.Details details) throws IOException {
        ConfigRows source = new ConfigRows(in, prefix, details);
        YamlDocuments yaml = YamlDocuments.of(TextInput.readAll(in));
        try {
            for (int number = 1; yaml.hasNext(); number++) {
                Object document = yaml.next();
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
            throw new BadRowException(String.valueOf(unreadable.getMessage()));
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

    private void tree(String name, @Nullable Object value) throws BadRowException {
        // The name of a mapping or list is repeated in each of its settings.
        nameChars += name.length();
        if (nameChars > TextInput.CHARS_MAX) {
            throw new BadRowException(
                    "the full names of the settings have more than " + TextInput.CHARS_MAX + " characters in total");
        }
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
        Setting.checkCount(count);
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
