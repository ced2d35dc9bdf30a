package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.bulk.DistinctRows;
import io.ratiskv.cli.bulk.KeyMapping;
import io.ratiskv.cli.bulk.RowSource;
import io.ratiskv.cli.bulk.SourceFile;
import io.ratiskv.cli.bulk.SourceFormat;
import io.ratiskv.cli.command.common.FileEncoding;
import io.ratiskv.cli.session.UsageException;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options for the format of an input file and for mapping its rows to keys and values. */
final class SourceOptions {
    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "csv, json, jsonl (JSON lines), dump, properties, env, yaml, map (settings in JSON),"
                    + " consul or etcd. Default: inferred from the file name extension.")
    private @Nullable SourceFormat format;

    @Option(
            names = "--at",
            paramLabel = "PATH",
            description = "Path to the rows in a JSON file, such as data/countries.")
    private String at = "";

    @Option(
            names = {"--key-prefix", "--prefix"},
            paramLabel = "TEXT",
            description = "Prefix to add to every key.")
    private String prefix = "";

    @Option(
            names = {"--key-field", "--key-fields"},
            split = ",",
            paramLabel = "NAME",
            description = "Field to use as the key, or several fields to join. For JSON such as '{\"CH\": {...},"
                    + " \"LI\": {...}}', @name selects CH and LI.")
    private List<String> keyFields = List.of();

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "Separator between joined key fields (default: '/') or between the names of nested"
                    + " settings (default: '.').")
    private @Nullable String keySeparator;

    @Option(
            names = "--value-field",
            paramLabel = "NAME",
            description = "Field to use as the value. Default: the whole row as JSON.")
    private @Nullable String valueField;

    @Option(
            names = "--separator",
            paramLabel = "CHAR",
            description = "Field separator of a CSV file, such as ';' or 'tab'. Default: detected from the header.")
    private @Nullable String separator;

    @Option(names = "--no-header", description = "The CSV file has no header; its fields are named 1, 2, 3 and so on.")
    private boolean noHeader;

    @Option(
            names = "--profile",
            split = ",",
            paramLabel = "NAME",
            description = "Include the settings for this profile of a Spring application. May be repeated.")
    private Set<String> profiles = Set.of();

    @Mixin
    private FileEncoding encoding = new FileEncoding();

    /**
     * Describes how to read the rows of a file.
     *
     * @param fingerprint identifies all options that affect the rows
     */
    record Reading(
            SourceFormat format,
            SourceFormat.Details details,
            KeyMapping mapping,
            FileEncoding encoding,
            String fingerprint) {
        /** Opens the rows. Closing them closes the file. */
        RowSource open(SourceFile file) throws IOException {
            return format.open(file.reader(encoding.charset()), details, mapping);
        }

        /** Like {@link #open}, but refuses a repeated key. The keys of a dump or an export are distinct already. */
        RowSource openChecking(SourceFile file) throws IOException {
            return format.hasFields() ? new DistinctRows(open(file)) : open(file);
        }
    }

    /**
     * Validates the options for a file.
     *
     * @throws UsageException if they are inconsistent
     */
    Reading of(String file) {
        SourceFormat shape = Optional.ofNullable(format)
                .or(() -> SourceFormat.ofName(file))
                .orElseThrow(() -> new UsageException("cannot infer the format of '" + file
                        + "' from its name; add --format (see 'kvctl help load')"));
        KeyMapping mapping = mapping(shape);
        SourceFormat.Details details = details(shape);
        // Omitting default details and the encoding keeps the fingerprint of older versions, so that their loads can be
        // resumed.
        String layout = (details.isUsual() ? at : details.toString())
                + encoding.charset().map(charset -> " " + charset.name()).orElse("");
        return new Reading(shape, details, mapping, encoding, shape + " " + layout + " " + mapping);
    }

    private KeyMapping mapping(SourceFormat shape) {
        if (shape == SourceFormat.DUMP && !(keyFields.isEmpty() && prefix.isEmpty() && valueField == null)) {
            throw new UsageException("a dump is loaded unchanged; remove --key-prefix, --key-field and --value-field");
        }
        if (!shape.hasFields() && !(keyFields.isEmpty() && valueField == null)) {
            throw new UsageException("--format " + shape.name().toLowerCase(Locale.ROOT)
                    + " defines its own keys and values; remove --key-field and --value-field");
        }
        if (shape.hasFields() && keyFields.isEmpty()) {
            throw new UsageException("specify the key field with --key-field NAME"
                    + (shape == SourceFormat.JSON
                            ? "; for settings and exports use --format map, consul or etcd"
                            : ""));
        }
        return new KeyMapping(
                prefix, keyFields, keySeparator == null ? "/" : keySeparator, Optional.ofNullable(valueField));
    }

    private SourceFormat.Details details(SourceFormat shape) {
        if (!at.isEmpty() && shape != SourceFormat.JSON) {
            throw new UsageException("--at applies only to --format json");
        }
        if ((separator != null || noHeader) && shape != SourceFormat.CSV) {
            throw new UsageException("--separator and --no-header apply only to --format csv");
        }
        if (!(profiles.isEmpty() || shape == SourceFormat.YAML || shape == SourceFormat.PROPERTIES)) {
            throw new UsageException("--profile applies only to --format yaml and properties");
        }
        Optional<Character> between = Optional.ofNullable(separator).map(typed -> {
            String one = typed.equals("tab") || typed.equals("\\t") ? "\t" : typed;
            if (one.length() != 1 || one.equals("\"")) {
                throw new UsageException("--separator: '" + typed + "' is neither a single character nor 'tab'");
            }
            return one.charAt(0);
        });
        return new SourceFormat.Details(at, between, !noHeader, keySeparator == null ? "." : keySeparator, profiles);
    }
}
