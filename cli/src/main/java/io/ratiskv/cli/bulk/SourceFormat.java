package io.ratiskv.cli.bulk;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** What a file of rows looks like. */
public enum SourceFormat {
    /** One JSON object after the other. */
    JSONL,
    /** An array of objects, or an object of objects. */
    JSON,
    /** Fields parted by commas, semicolons or tabs. */
    CSV,
    /** What {@code kvctl dump} writes. */
    DUMP,
    /** A nested JSON object of settings. */
    MAP,
    PROPERTIES,
    ENV,
    YAML,
    /** What {@code consul kv export} writes. */
    CONSUL,
    /** What {@code etcdctl get --prefix -w json} writes. */
    ETCD;

    /**
     * What a file's own look does not show.
     *
     * @param at path of names to the rows, for {@link #JSON}
     * @param separator between the fields of {@link #CSV}, if the user knows it
     * @param header the first line of {@link #CSV} names the fields
     * @param nesting between the names of nested settings
     * @param profiles of a Spring application, whose settings count
     */
    public record Details(
            String at, Optional<Character> separator, boolean header, String nesting, Set<String> profiles) {
        public static final Details USUAL = new Details("", Optional.empty(), true, ".", Set.of());

        /** Whether only the path was given, if anything. */
        public boolean isUsual() {
            return equals(new Details(at, USUAL.separator, USUAL.header, USUAL.nesting, USUAL.profiles));
        }
    }

    /** By the end of the file's name. */
    public static Optional<SourceFormat> ofName(String fileName) {
        String name = fileName.toLowerCase(Locale.ROOT);
        if (name.matches("(.*[/\\\\])?\\.env(\\..*)?")) {
            // As .env.local and .env.example.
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

    /** Whether the user named the fields that make key and value. */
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
