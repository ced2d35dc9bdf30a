package io.ratiskv.server.space;

import io.ratiskv.server.storage.StoreSize;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures this member's space. It is polled often enough that writers cannot use up the margin left by the limits
 * between two measurements.
 *
 * <p>Thread: {@link #look} on {@code timer}; {@link #report} on any.
 */
public final class MemberSpace {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSpace.class);

    private final Path directory;
    private final Supplier<Optional<StoreSize>> store;
    private final SpacePolicy policy;
    private @Nullable FileStore disk;
    private SpaceMeasurement figures = new SpaceMeasurement(0, 0, 0, Long.MAX_VALUE, 0);
    private volatile SpaceReport report;

    /**
     * @param compactionBytes what one compaction may take before it gives anything back
     * @param store what the store takes; empty while there is none
     */
    public MemberSpace(Path directory, SpaceLimits limits, long compactionBytes, Supplier<Optional<StoreSize>> store) {
        this.directory = directory;
        this.store = store;
        this.policy = new SpacePolicy(limits, compactionBytes);
        this.report = policy.evaluate(figures);
    }

    /** The result of the last measurement. */
    public SpaceReport report() {
        return report;
    }

    public void look() {
        Optional<StoreSize> size = store.get();
        long used = size.map(StoreSize::usedBytes).orElse(figures.usedBytes());
        long buffered = size.map(StoreSize::bufferedBytes).orElse(0L);
        long compacting = size.map(StoreSize::compactingBytes).orElse(0L);
        long free = figures.freeBytes();
        long total = figures.totalBytes();
        try {
            FileStore known = disk;
            if (known == null) {
                known = Files.getFileStore(directory);
                disk = known;
            }
            free = Math.max(0, known.getUsableSpace() - compacting);
            total = known.getTotalSpace();
        } catch (IOException e) {
            LOG.warn("The free space of {} cannot be read: {}", directory, e.toString());
        }
        figures = new SpaceMeasurement(used, buffered, compacting, free, total);
        SpaceReport now = policy.evaluate(figures);
        logChanges(report, now);
        report = now;
    }

    private void logChanges(SpaceReport before, SpaceReport now) {
        if (now.quotaLevel() != before.quotaLevel()) {
            logChange(
                    now.quotaLevel(),
                    before.quotaLevel(),
                    "the database takes " + now.figures().usedBytes() + " bytes of storage.quota-bytes ("
                            + now.limits().quotaBytes() + ")");
        }
        if (now.diskLevel() != before.diskLevel()) {
            logChange(
                    now.diskLevel(),
                    before.diskLevel(),
                    "the disk of " + directory + " has " + now.figures().freeBytes()
                            + " bytes of space left (storage.min-free-bytes is "
                            + now.limits().minFreeBytes() + ", storage.critical-free-bytes counts as "
                            + now.limits().criticalFreeBytes() + ")");
        }
    }

    private static void logChange(SpaceLevel now, SpaceLevel before, String what) {
        switch (now) {
            case ROOMY -> LOG.info("Space is {} again, was {}: {}.", now, before, what);
            case PRESSED -> LOG.info("Space is {}, was {}: {}. Reclaiming space where possible.", now, before, what);
            case FULL -> LOG.warn("Space is {}, was {}: {}. Writes that grow the data are refused.", now, before, what);
            case CRITICAL ->
                LOG.warn(
                        "Space is {}, was {}: {}. The cluster refuses writes that grow the data, and throttles"
                                + " or rejects deletes.",
                        now,
                        before,
                        what);
        }
    }
}
