package io.ratiskv.server.space;

/**
 * Limits on a member's space, in bytes.
 *
 * @param quotaBytes the maximum size of the database; 0 for no limit
 * @param minFreeBytes the free space below which the disk is full; 0 for never
 * @param criticalFreeBytes the free space below which the disk is critical; at most half of {@code minFreeBytes}
 */
public record SpaceLimits(long quotaBytes, long minFreeBytes, long criticalFreeBytes) {
    /** The fraction of a limit at which space is reclaimed preemptively, and the hysteresis for leaving a level. */
    private static final int PRESSED_SHARE = 8;

    private static final int SLACK_SHARE = 16;

    /** The overdraft is a tenth of the quota, and at least 4 MiB, as for the quotas of users. */
    private static final int OVERDRAFT_SHARE = 10;

    private static final long OVERDRAFT_BYTES_MIN = 4L << 20;

    public SpaceLimits {
        criticalFreeBytes = Math.min(criticalFreeBytes, minFreeBytes / 2);
    }

    SpaceLevel ofQuota(long usedBytes) {
        if (quotaBytes == 0) {
            return SpaceLevel.ROOMY;
        }
        if (usedBytes >= quotaBytes) {
            return SpaceLevel.FULL;
        }
        return usedBytes >= quotaBytes - quotaBytes / PRESSED_SHARE ? SpaceLevel.PRESSED : SpaceLevel.ROOMY;
    }

    /** Whether a store of this size exceeds its quota by less than consumers may add. */
    boolean isWithinOverdraft(long usedBytes) {
        return quotaBytes == 0 || usedBytes - quotaBytes < overdraftBytes();
    }

    boolean isWithinHalfOfOverdraft(long usedBytes) {
        return quotaBytes == 0 || usedBytes - quotaBytes < overdraftBytes() / 2;
    }

    /** Whether a disk has at least half of the space between full and critical left. */
    boolean isAtMostHalfwayToCritical(long freeBytes) {
        return freeBytes >= criticalFreeBytes + (minFreeBytes - criticalFreeBytes) / 2;
    }

    private long overdraftBytes() {
        return Math.max(quotaBytes / OVERDRAFT_SHARE, OVERDRAFT_BYTES_MIN);
    }

    SpaceLevel ofDisk(long freeBytes) {
        if (freeBytes < criticalFreeBytes) {
            return SpaceLevel.CRITICAL;
        }
        if (freeBytes < minFreeBytes) {
            return SpaceLevel.FULL;
        }
        return freeBytes < minFreeBytes + minFreeBytes / 2 ? SpaceLevel.PRESSED : SpaceLevel.ROOMY;
    }

    /** Bytes by which the store exceeds 3/4 of the quota: far enough below {@code PRESSED} for that level to end. */
    long quotaExcessBytes(long usedBytes) {
        return usedBytes - (quotaBytes - 2 * (quotaBytes / PRESSED_SHARE));
    }

    /** Likewise, the bytes that the disk lacks to have 7/4 of {@code minFreeBytes} free. */
    long diskExcessBytes(long freeBytes) {
        return minFreeBytes + minFreeBytes / 2 + minFreeBytes / 4 - freeBytes;
    }

    long quotaSlackBytes() {
        return quotaBytes / SLACK_SHARE;
    }

    long diskSlackBytes() {
        return minFreeBytes / SLACK_SHARE;
    }

    /**
     * What deletes and compactions leave untouched: the log, and what is applied and not yet on disk, must always find
     * space.
     */
    long reserveBytes() {
        return criticalFreeBytes / 2;
    }

    /**
     * Least {@code minFreeBytes} with which deletes bring a full disk back whatever is on it: the reserve, what is
     * applied and not yet on disk, and one compaction, which gives nothing back before it has ended.
     */
    public long enoughFreeBytes(long writeBufferBytes, long compactionBytes) {
        return reserveBytes() + writeBufferBytes + compactionBytes;
    }
}
