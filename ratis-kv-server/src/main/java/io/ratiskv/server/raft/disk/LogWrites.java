package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.codahale.metrics.Counting;
import org.apache.ratis.thirdparty.com.codahale.metrics.MetricRegistry;

/**
 * Measures how long the disk write that Raft is waiting for has been in progress, including its fsync. It covers writes
 * of entries and of the term and vote. Ratis 3.3.1 times a write of entries only when it ends, and never times the
 * others, so a hanging write appears in none of its metrics.
 * <ul>
 *   <li>Ratis counts an entry when its write starts, and one thread performs these writes in order. A write is in
 *       progress while more have started than ended.
 *   <li>Ratis adopts a new term in memory and then writes it. That write is in progress while the term on disk is
 *       older. Only the write of a vote for a second candidate of the same term goes unnoticed.
 * </ul>
 *
 * <p>Thread: any; never blocks. It must be polled, because a write's age counts from the poll that first saw it.
 */
public final class LogWrites {
    private static final String COMPONENT = "log_worker";
    private static final String BEGUN = "appendEntryCount";
    private static final String ENDED = "writelogExecutionTime";

    private final Writes entries;
    private final Writes terms;
    private final LongSupplier nanoTime;

    /** Writes of one kind, which are done in turn. */
    static final class Writes {
        private final LongSupplier begun;
        private final LongSupplier ended;
        private long endedBefore = -1;
        private long sinceNanos;

        /** @param begun identifies the most recently started write by any increasing number */
        Writes(LongSupplier begun, LongSupplier ended) {
            this.begun = begun;
            this.ended = ended;
        }

        private long unfinishedNanos(long now) {
            long done = ended.getAsLong();
            if (begun.getAsLong() <= done) {
                endedBefore = -1;
                return 0;
            }
            if (done != endedBefore) {
                endedBefore = done;
                sinceNanos = now;
            }
            return now - sinceNanos;
        }
    }

    LogWrites(Writes entries, Writes terms, LongSupplier nanoTime) {
        this.entries = entries;
        this.terms = terms;
        this.nanoTime = nanoTime;
    }

    public static LogWrites of(RaftServer.Division division, LongSupplier nanoTime) {
        String raftId = division.getId().toString();
        return new LogWrites(
                new Writes(() -> count(raftId, BEGUN), () -> count(raftId, ENDED)),
                new Writes(() -> division.getInfo().getCurrentTerm(), () -> termOnDisk(division)),
                nanoTime);
    }

    /** Zero if no write is in progress. */
    public synchronized Duration unfinished() {
        long now = nanoTime.getAsLong();
        return Duration.ofNanos(Math.max(entries.unfinishedNanos(now), terms.unfinishedNanos(now)));
    }

    /** As Ratis remembers it: this reads no file of a member that runs. */
    private static long termOnDisk(RaftServer.Division division) {
        try {
            return division.getRaftStorage().getMetadataFile().getMetadata().getTerm();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long count(String raftId, String name) {
        for (RatisMetricRegistry registry : MetricRegistries.global().getMetricRegistries()) {
            MetricRegistryInfo info = registry.getMetricRegistryInfo();
            if (info.getMetricsComponentName().equals(COMPONENT)
                    && info.getPrefix().startsWith(raftId + "@")
                    && registry instanceof RatisMetricRegistryImpl known) {
                String full = MetricRegistry.name(info.getApplicationName(), COMPONENT, info.getPrefix(), name);
                return known.getDropWizardMetricRegistry().getMetrics().get(full) instanceof Counting counting
                        ? counting.getCount()
                        : 0;
            }
        }
        return 0;
    }
}
