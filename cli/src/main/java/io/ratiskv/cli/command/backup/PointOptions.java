package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.archive.RestorePoint;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.Times;
import io.ratiskv.cli.session.UsageException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects the point of an archive at which a restore or a promotion ends. */
final class PointOptions {
    static final String NAMES = "--to, --to-index and --before-revision";

    @Option(
            names = "--to",
            paramLabel = "TIME",
            description = "End with the last write up to this time: " + Times.FORMS + ".")
    private @Nullable String time;

    @Option(
            names = "--to-index",
            paramLabel = "INDEX",
            description = "End with this log entry. 'kvctl archive show' prints indexes.")
    private @Nullable Long index;

    @Option(
            names = "--before-revision",
            paramLabel = "REVISION",
            description = "End just before the write that created this revision. Queue operations create none.")
    private @Nullable Long revision;

    boolean isGiven() {
        return time != null || index != null || revision != null;
    }

    /** Returns the value of {@code --to-index}, if it is valid. */
    static long checked(long index) {
        if (index < 0 || index == Long.MAX_VALUE) {
            throw new UsageException("--to-index: " + index + " is not a log index");
        }
        return index;
    }

    RestorePoint point(Console console) {
        if ((time == null ? 0 : 1) + (index == null ? 0 : 1) + (revision == null ? 0 : 1) > 1) {
            throw new UsageException("give only one of " + NAMES);
        }
        if (index != null) {
            return RestorePoint.atIndex(checked(index));
        }
        if (revision != null) {
            if (revision < 2) {
                throw new UsageException("--before-revision must be at least 2, because an empty store has revision 1");
            }
            return RestorePoint.before(revision);
        }
        if (time == null) {
            return RestorePoint.LATEST;
        }
        Instant to =
                Times.parse("--to", time, Instant.now(), ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS);
        console.note("restoring to " + to);
        return RestorePoint.at(to);
    }
}
