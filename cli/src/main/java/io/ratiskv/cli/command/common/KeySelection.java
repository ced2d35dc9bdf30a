package io.ratiskv.cli.command.common;

import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KeyRange;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Arguments and options that select a key or a range of keys. */
public final class KeySelection {
    @Parameters(index = "0", arity = "0..1", paramLabel = "START", description = "First key, or a prefix.")
    private @Nullable String start;

    @Parameters(index = "1", arity = "0..1", paramLabel = "END", description = "End of the range (exclusive).")
    private @Nullable String end;

    @Mixin
    private KeyFlags flags = new KeyFlags();

    /** Returns the selected range. START without END or an option is rejected unless {@code startAloneIsOneKey}. */
    public KeyRange range(EncodingOptions encoding, boolean startAloneIsOneKey) {
        return flags.range(start, end, encoding, startAloneIsOneKey);
    }

    /** Returns whether the range was given as START and END. */
    public boolean hasEnd() {
        return end != null;
    }

    /** Returns whether an empty START selects all keys, as an unset variable in a script would. */
    public boolean isEmptyPrefix() {
        return flags.isOpen() && "".equals(start);
    }

    /**
     * Like {@link #range}, but rejects an empty START, so that an unset variable in a script does not delete all keys.
     */
    public KeyRange rangeToDelete(EncodingOptions encoding) {
        if (isEmptyPrefix()) {
            throw new UsageException("START is empty, which would delete every key; use --all if that is intended");
        }
        return range(encoding, true);
    }
}
