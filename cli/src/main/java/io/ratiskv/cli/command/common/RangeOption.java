package io.ratiskv.cli.command.common;

import io.ratiskv.cli.session.UsageException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The option {@code --range} of the commands that change something. They refuse the arguments that would select more
 * than they seem to: two words, which other tools read as two names, and an empty word, as from an unset variable.
 */
public final class RangeOption {
    @Option(
            names = "--range",
            description =
                    "Confirm that START and END are a range, not two names. Required with END to change anything.")
    private boolean isConfirmed;

    /** Refuses the arguments unless they state what they select. */
    public void check(@Nullable String start, @Nullable String end, KeyFlags flags) {
        if (isConfirmed && end == null) {
            throw new UsageException("--range needs START and END");
        }
        if (end != null && !isConfirmed) {
            throw new UsageException("two arguments are a range, not two names, so nothing was changed; add --range to"
                    + " select everything from START (inclusive) to END (exclusive), or run the command for each name");
        }
        if ((flags.isOpen() || end != null) && "".equals(start)) {
            throw new UsageException(
                    "START is empty, which would select from the first key on, so nothing was changed; use --all"
                            + " to select everything");
        }
    }
}
