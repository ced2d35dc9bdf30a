package io.ratiskv.cli.archive;

import java.time.Instant;

/**
 * Where a replay ends. A limit that does not apply is {@link #NONE}.
 *
 * @param time it ends before the first entry that the leader stamped later; in milliseconds since 1970
 * @param revisionMax it ends before the command that would exceed this revision
 */
public record RestorePoint(long time, long revisionMax) {
    static final long NONE = Long.MAX_VALUE;

    /** The end of the archive. */
    public static final RestorePoint LATEST = new RestorePoint(NONE, NONE);

    public static RestorePoint at(Instant time) {
        return new RestorePoint(time.toEpochMilli(), NONE);
    }

    public static RestorePoint before(long revision) {
        return new RestorePoint(NONE, revision - 1);
    }

    boolean isAfter(Base base) {
        return base.time() <= time && base.state().revision() <= revisionMax;
    }

    /** Describes it for a message. */
    String words() {
        if (time != NONE) {
            return Instant.ofEpochMilli(time).toString();
        }
        return revisionMax != NONE ? "the state before revision " + (revisionMax + 1) : "the end of the archive";
    }
}
