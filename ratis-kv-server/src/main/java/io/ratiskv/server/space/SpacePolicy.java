package io.ratiskv.server.space;

/**
 * Maps space measurements to levels, with hysteresis. A level is entered immediately, and left only when there is
 * somewhat more space than its threshold, so that writes near the limit do not make it flap.
 *
 * <p>Thread: one.
 */
public final class SpacePolicy {
    private final SpaceLimits limits;
    private final long compactionBytes;
    private SpaceLevel quotaLevel = SpaceLevel.ROOMY;
    private SpaceLevel diskLevel = SpaceLevel.ROOMY;

    /** @param compactionBytes what one compaction may take before it gives anything back */
    public SpacePolicy(SpaceLimits limits, long compactionBytes) {
        this.limits = limits;
        this.compactionBytes = compactionBytes;
    }

    public SpaceReport evaluate(SpaceMeasurement now) {
        quotaLevel = next(
                quotaLevel,
                limits.ofQuota(now.usedBytes()),
                limits.ofQuota(now.usedBytes() + limits.quotaSlackBytes()));
        diskLevel = next(
                diskLevel, limits.ofDisk(now.freeBytes()), limits.ofDisk(now.freeBytes() - limits.diskSlackBytes()));
        return new SpaceReport(quotaLevel, diskLevel, limits, now, movable(now), 0);
    }

    /** @param strict the level if there were a little less space: never below {@code plain} */
    private static SpaceLevel next(SpaceLevel known, SpaceLevel plain, SpaceLevel strict) {
        return plain.or(known.and(strict));
    }

    /** Deletes must leave the space that compactions need to reclaim what they moved, except for one step at a time. */
    private long movable(SpaceMeasurement now) {
        if (!diskLevel.isAtLeast(SpaceLevel.PRESSED)) {
            return SpaceReport.ANY;
        }
        long spare = now.freeBytes() - now.bufferedBytes() - limits.reserveBytes();
        return spare <= 0
                ? SpaceReport.NOTHING
                : Math.max(SpaceReport.ONE_STEP, spare - Math.max(0, compactionBytes - now.compactingBytes()));
    }
}
