package io.ratiskv.cli.command.common;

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

    /** Returns the key or range that a command changes; see {@link RangeOption#check}. */
    public KeyRange rangeToChange(EncodingOptions encoding, RangeOption option) {
        option.check(start, end, flags);
        return range(encoding, true);
    }
}
