package io.ratiskv.cli.bulk;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The formats that {@code kvctl load} reads. */
public enum SourceFormat {
    /** A sequence of JSON objects. */
    JSONL,
    /** An array of objects, or an object of objects. */
    JSON,
    /** Fields separated by commas, semicolons or tabs. */
    CSV,
    /** The output of {@code kvctl dump}. */
    DUMP,
    /** A nested JSON object of settings. */
    MAP,
    PROPERTIES,
    ENV,
    YAML,
    /** The output of {@code consul kv export}. */
    CONSUL,
    /** The output of {@code etcdctl get --prefix -w json}. */
    ETCD;

    /**
     * Format options that cannot be inferred from the file.
     *
     * @param at path of field names to the rows, for {@link #JSON}
     * @param separator field separator of {@link #CSV}, if the user specified it
     * @param header whether a {@link #CSV} file has a header
     * @param nesting separator between the names of nested settings
     * @param profiles the active Spring profiles
     */
    public record Details(
            String at, Optional<Character> separator, boolean header, String nesting, Set<String> profiles) {
        public static final Details USUAL = new Details("", Optional.empty(), true, ".", Set.of());

        /** Returns whether all options except the path have their defaults. */
        public boolean isUsual() {
            return equals(new Details(at, USUAL.separator, USUAL.header, USUAL.nesting, USUAL.profiles));
        }
    }

    /** Infers the format from the file name extension. */
    public static Optional<SourceFormat> ofName(String fileName) {
        String name = fileName.toLowerCase(Locale.ROOT);
        if (name.matches("(.*[/\\\\])?\\.env(\\..*)?")) {
            // Such as .env.local and .env.example.
            return Optional.of(ENV);
        }
        String ending = name.substring(name.lastIndexOf('.') + 1);
        return Optional.ofNullable(
                switch (ending) {
                    case "jsonl", "ndjson" -> JSONL;
                    case "json" -> JSON;
                    case "csv", "tsv" -> CSV;
                    case "dump" -> DUMP;
                    case "properties" -> PROPERTIES;
                    case "env" -> ENV;
                    case "yaml", "yml" -> YAML;
                    default -> null;
                });
    }

    /** Returns whether the user must name the fields that form the key and value. */
    public boolean hasFields() {
        return this == JSONL || this == JSON || this == CSV;
    }

    /** Whether the file holds an application's settings, which are written in one commit. */
    public boolean isSettings() {
        return this == MAP || this == PROPERTIES || this == ENV || this == YAML;
    }

    /** Opens the rows of {@code in}, which the source closes. */
    public RowSource open(Reader in, Details details, KeyMapping mapping) throws IOException {
        BufferedReader buffered = new BufferedReader(in, 1 << 16);
        return switch (this) {
            case JSONL -> JsonRows.lines(buffered, mapping);
            case JSON -> JsonRows.document(buffered, details.at(), mapping);
            case CSV ->
                details.header()
                        ? CsvRows.withHeader(buffered, details.separator(), mapping)
                        : CsvRows.withoutHeader(buffered, details.separator().orElse(','), mapping);
            case DUMP -> Dump.rows(buffered);
            case MAP -> ConfigRows.map(buffered, mapping.prefix(), details);
            case PROPERTIES -> ConfigRows.properties(buffered, mapping.prefix(), details);
            case ENV -> ConfigRows.environment(buffered, mapping.prefix(), details);
            case YAML -> ConfigRows.yaml(buffered, mapping.prefix(), details);
            case CONSUL -> ExportMapping.consul(buffered, mapping.prefix());
            case ETCD -> ExportMapping.etcd(buffered, mapping.prefix());
        };
    }
}
