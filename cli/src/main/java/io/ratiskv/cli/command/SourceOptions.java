package io.ratiskv.cli.command;

import io.ratiskv.cli.bulk.KeyMapping;
import io.ratiskv.cli.bulk.RowSource;
import io.ratiskv.cli.bulk.SourceFile;
import io.ratiskv.cli.bulk.SourceFormat;
import io.ratiskv.cli.session.UsageException;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a file of rows looks like, and what of a row is the key and the value. */
final class SourceOptions {
    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description =
                    "csv, json, jsonl (JSON lines), dump, properties, env, yaml, map (settings in JSON), consul or"
                            + " etcd. Default: by the end of the file's name.")
    private @Nullable SourceFormat format;

    @Option(
            names = "--at",
            paramLabel = "PATH",
            description = "Where in a JSON file the rows are, such as data/countries.")
    private String at = "";

    @Option(
            names = {"--key-prefix", "--prefix"},
            paramLabel = "TEXT",
            description = "In front of every key.")
    private String prefix = "";

    @Option(
            names = {"--key-field", "--key-fields"},
            split = ",",
            paramLabel = "NAME",
            description = "Field that is the key, or several to be joined. For {\"CH\": {...}, \"LI\": {...}} in JSON,"
                    + " @name is CH and LI.")
    private List<String> keyFields = List.of();

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "Between joined key fields (default: /) or the names of nested settings (default: .).")
    private @Nullable String keySeparator;

    @Option(
            names = "--value-field",
            paramLabel = "NAME",
            description = "Field that is the value. Default: the whole row as JSON.")
    private @Nullable String valueField;

    @Option(
            names = "--separator",
            paramLabel = "CHAR",
            description = "Between the fields of a CSV file, such as ; or tab. Default: the one in its header.")
    private @Nullable String separator;

    @Option(names = "--no-header", description = "The CSV file names no fields: they are called 1, 2, 3 ...")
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
     * How the rows are read from a file.
     *
     * @param fingerprint of all options that change what the rows are
     */
    record Reading(
            SourceFormat format,
            SourceFormat.Details details,
            KeyMapping mapping,
            FileEncoding encoding,
            String fingerprint) {
        /** Opens the rows, which close the file. */
        RowSource open(SourceFile file) throws IOException {
            return format.open(file.reader(encoding.charset()), details, mapping);
        }
    }

    /** @throws UsageException if the options do not go together */
    Reading of(String file) {
        SourceFormat shape = Optional.ofNullable(format)
                .or(() -> SourceFormat.ofName(file))
                .orElseThrow(() -> new UsageException("what does '" + file
                        + "' hold? Its name does not say it: add --format (see 'kvctl help load')"));
        KeyMapping mapping = mapping(shape);
        SourceFormat.Details details = details(shape);
        // Loads that older builds began go on: these had neither details nor an encoding.
        String look = (details.isUsual() ? at : details.toString())
                + encoding.charset().map(charset -> " " + charset.name()).orElse("");
        return new Reading(shape, details, mapping, encoding, shape + " " + look + " " + mapping);
    }

    private KeyMapping mapping(SourceFormat shape) {
        if (shape == SourceFormat.DUMP && !(keyFields.isEmpty() && prefix.isEmpty() && valueField == null)) {
            throw new UsageException("a dump holds keys and values as they were: leave --key-prefix, --key-field and"
                    + " --value-field out");
        }
        if (!shape.hasFields() && !(keyFields.isEmpty() && valueField == null)) {
            throw new UsageException("--format " + shape.name().toLowerCase(Locale.ROOT)
                    + " has keys and values of its own: leave --key-field and --value-field out");
        }
        if (shape.hasFields() && keyFields.isEmpty()) {
            throw new UsageException("which field is the key? Add --key-field NAME"
                    + (shape == SourceFormat.JSON ? "; settings and exports: --format map, consul or etcd" : ""));
        }
        return new KeyMapping(
                prefix, keyFields, keySeparator == null ? "/" : keySeparator, Optional.ofNullable(valueField));
    }

    private SourceFormat.Details details(SourceFormat shape) {
        if (!at.isEmpty() && shape != SourceFormat.JSON) {
            throw new UsageException("--at is for --format json");
        }
        if ((separator != null || noHeader) && shape != SourceFormat.CSV) {
            throw new UsageException("--separator and --no-header are for --format csv");
        }
        if (!(profiles.isEmpty() || shape == SourceFormat.YAML || shape == SourceFormat.PROPERTIES)) {
            throw new UsageException("--profile is for --format yaml and properties");
        }
        Optional<Character> between = Optional.ofNullable(separator).map(typed -> {
            String one = typed.equals("tab") || typed.equals("\\t") ? "\t" : typed;
            if (one.length() != 1 || one.equals("\"")) {
                throw new UsageException("--separator: '" + typed + "' is not one character, or 'tab'");
            }
            return one.charAt(0);
        });
        return new SourceFormat.Details(at, between, !noHeader, keySeparator == null ? "." : keySeparator, profiles);
    }
}
