package io.ratiskv.server.command;

import java.util.function.ToIntFunction;

/**
 * The formats of Raft entries that one build supports. Production always uses {@link #OURS}; tests substitute those of
 * a future build.
 *
 * @param oldest the oldest format that it reads
 * @param newest the newest format that it reads and writes
 * @param neededBy returns the format that a command needs
 */
public record LogFormats(int oldest, int newest, ToIntFunction<Command> neededBy) {
    public static final LogFormats OURS = new LogFormats(
            LogFormat.OLDEST,
            LogFormat.VERSION,
            command -> command.getQueue().hasExpected() ? LogFormat.WORK_BUDGET : LogFormat.WRITTEN_MIN);

    public LogFormats {
        if (oldest < 1 || newest < oldest) {
            throw new IllegalArgumentException("formats " + oldest + " to " + newest);
        }
    }

    public boolean reads(int format) {
        return oldest <= format && format <= newest;
    }

    /** For display: "format 2", "formats 2 to 3". */
    public String words() {
        return oldest == newest ? "format " + newest : "formats " + oldest + " to " + newest;
    }
}
