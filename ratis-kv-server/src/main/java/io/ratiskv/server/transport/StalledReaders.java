package io.ratiskv.server.transport;

import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections that read none of their responses while the {@link ResponseBudget} is nearly full, starting with
 * those that hold the most. A connection that reads about 100 KiB during the stall timeout stays open.
 *
 * <p>Checks run only while the budget is at least half full. A stall is measured in checks rather than in time, because
 * after a pause of the whole process all connections would appear stalled.
 *
 * <p>Thread: {@link #watch} is thread-safe. Checks run on a network thread, one at a time.
 */
final class StalledReaders {
    private static final Logger LOG = LoggerFactory.getLogger(StalledReaders.class);
    private static final int CHECKS = 8;

    /**
     * A connection at one check: its pending bytes, its total bytes read, and the number of checks without progress.
     */
    private record Reader(Connection connection, long heldBytes, long takenBytes, int stalledChecks) {}

    private final Collection<Connection> connections;
    private final ResponseBudget answers;
    private final EventLoopGroup loops;
    private final long checkMillis;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile Map<Connection, Reader> readers = Map.of();

    /** @param stallMax how long a connection may read nothing */
    StalledReaders(
            Collection<Connection> connections, ResponseBudget answers, EventLoopGroup loops, Duration stallMax) {
        this.connections = connections;
        this.answers = answers;
        this.loops = loops;
        this.checkMillis = Math.max(1, stallMax.toMillis() / CHECKS);
    }

    /** Starts the checks, which continue while the budget is at least half full. */
    void watch() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            try {
                loops.next().schedule(this::check, checkMillis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                LOG.debug("the loops have been shut down, and all connections with them", e);
            }
        }
    }

    private void check() {
        try {
            sample();
            answers.resumeWaiting();
        } finally {
            scheduled.set(false);
            if (answers.isHalfFull() || answers.hasWaiting()) {
                watch();
            }
        }
    }

    private void sample() {
        Map<Connection, Reader> before = readers;
        Map<Connection, Reader> now = new HashMap<>();
        for (Connection connection : connections) {
            ReplyWriter writer = connection.writer();
            long held = writer.heldBytes();
            if (held > 0) {
                long taken = writer.takenBytes();
                Reader earlier = before.get(connection);
                int stalled = earlier != null && earlier.takenBytes == taken ? earlier.stalledChecks + 1 : 0;
                now.put(connection, new Reader(connection, held, taken, stalled));
            }
        }
        closeStalled(now.values());
        readers = answers.isHalfFull() ? now : Map.of();
    }

    /** Closes stalled connections until a quarter of the budget is free. */
    private void closeStalled(Collection<Reader> all) {
        long excess = answers.held() - answers.bytesMax() / 4 * 3;
        if (excess <= 0) {
            return;
        }
        List<Reader> stalled = all.stream()
                .filter(reader -> reader.stalledChecks >= CHECKS)
                .sorted(Comparator.comparingLong(Reader::heldBytes).reversed())
                .toList();
        for (Reader reader : stalled) {
            if (excess <= 0) {
                return;
            }
            LOG.warn(
                    "closing {} ({}): it has read nothing for {} ms and holds {} bytes of responses; the"
                            + " limit for all connections is {}",
                    reader.connection.remote(),
                    reader.connection.clientName(),
                    reader.stalledChecks * checkMillis,
                    reader.heldBytes,
                    answers.bytesMax());
            reader.connection.close();
            excess -= reader.heldBytes;
        }
    }
}
