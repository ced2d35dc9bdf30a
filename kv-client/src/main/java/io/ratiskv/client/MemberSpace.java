package io.ratiskv.client;

/**
 * The storage use of a member, in bytes.
 *
 * @param usedBytes the size of the database, including data that is not yet flushed to tables
 * @param quotaBytes the maximum size of the database; 0 for no limit
 * @param freeDiskBytes the free space on the disk of the data directory
 * @param totalDiskBytes the size of that disk; 0 if the member's version does not report it
 */
public record MemberSpace(
        Level quotaLevel, Level diskLevel, long usedBytes, long quotaBytes, long freeDiskBytes, long totalDiskBytes) {
    /** How close a member is to running out of space. */
    public enum Level {
        /** The member has enough space. */
        ROOMY,
        /** The member reclaims space early, but rejects no writes. */
        PRESSED,
        /** If the member is the leader, it rejects writes that add data. Deletes still work. */
        FULL,
        /** Only the reserve is left. Any leader rejects writes that add data, and deletes proceed in small steps. */
        CRITICAL
    }

    /** Returns the more severe of the quota level and the disk level. */
    public Level level() {
        return quotaLevel.compareTo(diskLevel) > 0 ? quotaLevel : diskLevel;
    }
}
