package io.ratiskv.server.space;

/**
 * A member's space, as it reports it to the other members.
 *
 * @param movableBytes how much deletes may move into history before that space is reclaimed: {@link #ANY} for any
 *     amount, {@link #ONE_STEP} for one small delete at a time, {@link #NOTHING} for none
 * @param compactRevisionNeeded the revision up to which history must be compacted for the member to have enough space;
 *     0 if none
 */
public record SpaceReport(
        SpaceLevel quotaLevel,
        SpaceLevel diskLevel,
        SpaceLimits limits,
        SpaceMeasurement figures,
        long movableBytes,
        long compactRevisionNeeded) {
    public static final long ANY = Long.MAX_VALUE;
    static final long ONE_STEP = 1;
    static final long NOTHING = 0;

    public SpaceReport withCompactRevisionNeeded(long revision) {
        return new SpaceReport(quotaLevel, diskLevel, limits, figures, movableBytes, revision);
    }

    /**
     * What compactions must leave free: while the data may grow, space for what is written before it is known to be
     * short.
     */
    public long leftByCompactionsBytes() {
        return diskLevel.isAtLeast(SpaceLevel.FULL) ? limits.reserveBytes() : limits.criticalFreeBytes();
    }

    /** The worse of both. */
    public SpaceLevel level() {
        return quotaLevel.or(diskLevel);
    }
}
