package io.ratiskv.server.monitoring;

import io.ratiskv.server.consensus.EntryStages;
import io.ratiskv.server.consensus.RequestOrigin;
import io.ratiskv.server.propose.SettledEntry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs slow requests with a breakdown of their time. The writes of one log entry wait together, so they produce a
 * single line, for the oldest write. At most a few lines are written per second, followed by the number of suppressed
 * lines.
 *
 * <p>Thread-safe.
 */
final class SlowLog {
    private static final Logger LOG = LoggerFactory.getLogger(SlowLog.class);
    private static final int LINES_PER_SECOND = 5;
    private static final long SECOND_NANOS = 1_000_000_000;

    private final String member;
    private final long slowNanos;
    private final LongSupplier term;
    private final Runnable counted;
    private final LongSupplier nanoTime;
    private final AtomicLong secondNanos;
    private final AtomicInteger lines = new AtomicInteger();

    /**
     * @param slow the threshold for a slow request; zero disables logging
     * @param counted called for each slow request, even if it is not logged
     */
    SlowLog(String member, Duration slow, LongSupplier term, Runnable counted, LongSupplier nanoTime) {
        this.member = member;
        this.slowNanos = slow.isZero() ? Long.MAX_VALUE : slow.toNanos();
        this.term = term;
        this.counted = counted;
        this.nanoTime = nanoTime;
        this.secondNanos = new AtomicLong(nanoTime.getAsLong());
    }

    /** Logs a slow entry. Entries without writes only advance log time, so no client waits for them. */
    void settled(SettledEntry entry) {
        long total = entry.settledNanos() - entry.submittedNanos();
        if (total < slowNanos || entry.writes() == 0) {
            return;
        }
        counted.run();
        if (!mayWrite()) {
            return;
        }
        EntryStages stages = entry.stages();
        long queue = entry.proposedNanos() - entry.submittedNanos();
        long durable = since(entry.proposedNanos(), stages.durableNanos());
        long committed = since(entry.proposedNanos(), stages.committedNanos());
        long replication = committed < 0 || durable < 0 ? -1 : Math.max(0, committed - durable);
        long applying = stages.committedNanos() == 0 ? -1 : since(stages.committedNanos(), stages.appliedNanos());
        long answering = stages.appliedNanos() == 0 ? -1 : since(stages.appliedNanos(), entry.settledNanos());
        LoggingEventBuilder line = line(entry.oldest())
                .addKeyValue("kind", "write")
                .addKeyValue("total_ms", millis(total))
                .addKeyValue("queue_ms", millis(queue))
                .addKeyValue("writes", entry.writes());
        line = known(line, "fsync_ms", durable);
        line = known(line, "replication_ms", replication);
        line = known(line, "apply_ms", applying);
        line = known(line, "answer_ms", answering);
        line.log(
                "slow write: {} ms = queue {} + log {} (own fsync after {}, then a majority {}) + apply"
                        + " {} + response {}; the oldest of {} in its entry, {}, member {}, term {}{}{}",
                millis(total),
                millis(queue),
                words(committed),
                words(durable),
                words(replication),
                words(applying),
                words(answering),
                entry.writes(),
                who(entry.oldest()),
                member,
                term.getAsLong(),
                trace(entry.oldest()),
                entry.applied() ? "" : "; it was not applied, or its outcome is unknown");
    }

    /**
     * Logs a slow request that did not go through the log.
     *
     * @param freshNanos how long it waited for sufficiently fresh state; negative if it did not wait or the time is
     *     unknown
     */
    void answered(String kind, long nanos, long freshNanos, RequestOrigin origin) {
        if (nanos < slowNanos) {
            return;
        }
        counted.run();
        if (!mayWrite()) {
            return;
        }
        LoggingEventBuilder line = line(origin).addKeyValue("kind", kind).addKeyValue("total_ms", millis(nanos));
        String parts = "";
        if (freshNanos >= 0) {
            line = known(known(line, "fresh_ms", freshNanos), "read_ms", nanos - freshNanos);
            parts = " = waiting for fresh state " + millis(freshNanos) + " + read " + millis(nanos - freshNanos);
        }
        line.log(
                "slow {}: {} ms{}; {}, member {}, term {}{}",
                kind,
                millis(nanos),
                parts,
                who(origin),
                member,
                term.getAsLong(),
                trace(origin));
    }

    /** Logs responses that waited a long time for the operating system, which indicates a slow client or network. */
    void flushed(long nanos, long bytes, Supplier<String> to) {
        if (nanos < slowNanos || !mayWrite()) {
            return;
        }
        String client = to.get();
        LOG.atWarn()
                .addKeyValue("kind", "flush")
                .addKeyValue("member", member)
                .addKeyValue("client", client)
                .addKeyValue("total_ms", millis(nanos))
                .log(
                        "slow flush: {} bytes of responses waited {} ms for {} to read them",
                        bytes,
                        millis(nanos),
                        client);
    }

    private LoggingEventBuilder line(RequestOrigin origin) {
        LoggingEventBuilder line = LOG.atWarn()
                .addKeyValue("member", member)
                .addKeyValue("term", term.getAsLong())
                .addKeyValue("request_id", origin.requestId())
                .addKeyValue("client", origin.client());
        return origin.traceParent().isEmpty() ? line : line.addKeyValue("trace_parent", origin.traceParent());
    }

    private boolean mayWrite() {
        long now = nanoTime.getAsLong();
        long begun = secondNanos.get();
        if (now - begun >= SECOND_NANOS && secondNanos.compareAndSet(begun, now)) {
            int leftOut = lines.getAndSet(0) - LINES_PER_SECOND;
            if (leftOut > 0) {
                LOG.warn("{} more slow requests were not logged", leftOut);
            }
        }
        return lines.incrementAndGet() <= LINES_PER_SECOND;
    }

    private static String who(RequestOrigin origin) {
        return origin.requestId() == 0
                ? "internal request"
                : "request " + origin.requestId() + " of " + origin.client();
    }

    private static String trace(RequestOrigin origin) {
        return origin.traceParent().isEmpty() ? "" : ", trace " + origin.traceParent();
    }

    private static long since(long fromNanos, long toNanos) {
        return toNanos == 0 ? -1 : Math.max(0, toNanos - fromNanos);
    }

    private static LoggingEventBuilder known(LoggingEventBuilder line, String key, long nanos) {
        return nanos < 0 ? line : line.addKeyValue(key, millis(nanos));
    }

    private static String words(long nanos) {
        return nanos < 0 ? "unknown" : Long.toString(millis(nanos));
    }

    private static long millis(long nanos) {
        return nanos / 1_000_000;
    }
}
