package io.ratiskv.server.space;

import io.ratiskv.protocol.Space;

/** Converts a member's space to and from the protocol messages for other members and clients. */
public final class SpaceMessages {
    private static final long ANY = -1;

    private SpaceMessages() {}

    public static Space message(SpaceReport report) {
        return Space.newBuilder()
                .setQuotaLevel(level(report.quotaLevel()))
                .setDiskLevel(level(report.diskLevel()))
                .setUsedBytes(report.figures().usedBytes())
                .setQuotaBytes(report.limits().quotaBytes())
                .setFreeDiskBytes(report.figures().freeBytes())
                .setTotalDiskBytes(report.figures().totalBytes())
                .setMinFreeBytes(report.limits().minFreeBytes())
                .setCriticalFreeBytes(report.limits().criticalFreeBytes())
                .setMovableBytes(report.movableBytes() == SpaceReport.ANY ? ANY : report.movableBytes())
                .setCompactRevisionNeeded(report.compactRevisionNeeded())
                .build();
    }

    public static SpaceReport report(Space space) {
        return new SpaceReport(
                level(space.getQuotaLevel()),
                level(space.getDiskLevel()),
                new SpaceLimits(space.getQuotaBytes(), space.getMinFreeBytes(), space.getCriticalFreeBytes()),
                new SpaceMeasurement(space.getUsedBytes(), 0, 0, space.getFreeDiskBytes(), space.getTotalDiskBytes()),
                space.getMovableBytes() < 0 ? SpaceReport.ANY : space.getMovableBytes(),
                space.getCompactRevisionNeeded());
    }

    private static Space.Level level(SpaceLevel level) {
        return switch (level) {
            case ROOMY -> Space.Level.ROOMY;
            case PRESSED -> Space.Level.PRESSED;
            case FULL -> Space.Level.FULL;
            case CRITICAL -> Space.Level.CRITICAL;
        };
    }

    /** A level of a newer build counts as the worst that is known here. */
    private static SpaceLevel level(Space.Level level) {
        return switch (level) {
            case ROOMY -> SpaceLevel.ROOMY;
            case PRESSED -> SpaceLevel.PRESSED;
            case FULL -> SpaceLevel.FULL;
            case CRITICAL, UNRECOGNIZED -> SpaceLevel.CRITICAL;
        };
    }
}
