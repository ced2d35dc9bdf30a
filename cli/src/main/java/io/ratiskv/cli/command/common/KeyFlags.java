package io.ratiskv.cli.command.common;

import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that define a key range when END is omitted. */
public final class KeyFlags {
    @Option(names = "--prefix", description = "Select all keys that start with START.")
    private boolean prefix;

    @Option(names = "--from-key", description = "Select START and all keys after it.")
    private boolean fromKey;

    @Option(names = "--all", description = "Select all keys.")
    private boolean all;

    /** Returns whether an empty START would select all keys. */
    boolean isOpen() {
        return prefix || fromKey;
    }

    /** Returns the selected range. START without END or an option is rejected unless {@code startAloneIsOneKey}. */
    public KeyRange range(
            @Nullable String start, @Nullable String end, EncodingOptions encoding, boolean startAloneIsOneKey) {
        int given = (prefix ? 1 : 0) + (fromKey ? 1 : 0) + (all ? 1 : 0) + (end != null ? 1 : 0);
        if (given > 1) {
            throw new UsageException("END, --prefix, --from-key and --all are mutually exclusive");
        }
        if (all) {
            if (start != null) {
                throw new UsageException("--all cannot be combined with START");
            }
            return KeyRange.all();
        }
        if (start == null) {
            throw new UsageException("specify the keys: START END, START --prefix, START --from-key, or --all");
        }
        Bytes first = encoding.decode("START", start);
        if (prefix) {
            return KeyRange.prefix(first);
        }
        if (fromKey) {
            return KeyRange.all().atOrAbove(first);
        }
        if (end != null) {
            return between(first, encoding.decode("END", end));
        }
        if (!startAloneIsOneKey) {
            throw new UsageException(
                    "START alone is not a range: add END, --prefix or --from-key, or use 'kvctl get' for a"
                            + " single key");
        }
        return KeyRange.key(encoding.key(start));
    }

    private static KeyRange between(Bytes first, Bytes last) {
        if (first.compareTo(last) >= 0) {
            throw new UsageException("the range is inverted: END " + last + " is not after START " + first);
        }
        return KeyRange.between(first, last);
    }
}
