package io.ratiskv.server.audit;

import io.ratiskv.protocol.platform.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues audit events and writes them on its own thread. Equal events within a second are merged into one line with a
 * count. Events that arrive faster than they can be written, or while the disk fails, are dropped and counted. Any
 * client can cause an unlimited number of denied or failed requests, so these go to separate files, where they cannot
 * displace other events.
 *
 * <p>Thread-safe. {@link #record} never waits for the disk.
 */
public final class AuditLog implements AutoCloseable {
    /** Discards all events. */
    public static final AuditLog NONE = open(AuditLevel.OFF, Path.of("audit"));

    /** The maximum number of distinct queued events. */
    static final int EVENTS_MAX = 8_192;

    /** The maximum number of queued events for denied or failed requests. */
    static final int REFUSED_MAX = EVENTS_MAX * 3 / 4;

    /** The maximum number of names on one line, and the maximum length of each. */
    static final int NAMES_MAX = 16;

    private static final int NAME_CHARACTERS_MAX = 64;

    private static final long GATHER_MILLIS = 1_000;
    private static final long STOP_MILLIS = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private final AuditLevel level;
    private final AuditFiles files;
    private final AuditFiles refused;
    private final LongSupplier wallMillis;
    private final Thread writer = Threads.named("audit").newThread(this::run);

    // Guarded by this.
    private Map<AuditEvent, Times> waiting = new LinkedHashMap<>();
    private long lost;
    private boolean closed;

    // Used only by the writer thread.
    private long lostWritten;
    private boolean failing;

    private static final class Times {
        private final long firstMs;
        private final Set<String> names = new LinkedHashSet<>();
        private long count;
        private long revision;

        Times(long firstMs) {
            this.firstMs = firstMs;
        }
    }

    /** Creates the log without starting its writer thread. */
    AuditLog(AuditLevel level, AuditFiles files, LongSupplier wallMillis) {
        this.level = level;
        this.files = files;
        this.refused = files.ofRefused();
        this.wallMillis = wallMillis;
    }

    /** @param directory the directory, which is created when the first event is written */
    public static AuditLog open(AuditLevel level, Path directory) {
        return open(level, new AuditFiles(directory, AuditFiles.FILE_BYTES_MAX), System::currentTimeMillis);
    }

    static AuditLog open(AuditLevel level, AuditFiles files, LongSupplier wallMillis) {
        AuditLog log = new AuditLog(level, files, wallMillis);
        log.start();
        return log;
    }

    void start() {
        if (level != AuditLevel.OFF) {
            writer.start();
        }
    }

    /** Returns whether events of this level are recorded, so that callers can avoid creating the others. */
    public boolean covers(AuditLevel needed) {
        return level.covers(needed);
    }

    /** @param revision the revision that the event created; 0 if none */
    public synchronized void record(AuditEvent event, long revision) {
        count(event, revision);
    }

    /** Records an event with a name. The line lists a sample of the names of equal events. */
    public synchronized void record(AuditEvent event, String name) {
        Times times = count(event, 0);
        if (times != null && times.names.size() < NAMES_MAX) {
            times.names.add(name.substring(0, Math.min(name.length(), NAME_CHARACTERS_MAX)));
        }
    }

    private @Nullable Times count(AuditEvent event, long revision) {
        if (closed || level == AuditLevel.OFF) {
            return null;
        }
        Times times = waiting.get(event);
        if (times == null) {
            if (waiting.size() >= (event.succeeded() ? EVENTS_MAX : REFUSED_MAX)) {
                lost++;
                return null;
            }
            times = new Times(wallMillis.getAsLong());
            waiting.put(event, times);
            if (waiting.size() == EVENTS_MAX / 2) {
                notifyAll();
            }
        }
        times.count++;
        times.revision = Math.max(times.revision, revision);
        return times;
    }

    /** Returns the number of dropped events. */
    public synchronized long lost() {
        return lost;
    }

    private void run() {
        try {
            boolean last = false;
            while (!last) {
                last = gather();
                write(take());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for a second or until many events are queued, and returns whether the log is closed. */
    private synchronized boolean gather() throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(GATHER_MILLIS);
        long left = GATHER_MILLIS;
        while (!closed && left > 0 && waiting.size() < EVENTS_MAX / 2) {
            wait(left);
            left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
        }
        return closed;
    }

    /** @param lostBefore the number of events that had been dropped when this batch was taken */
    private record Batch(Map<AuditEvent, Times> events, long lostBefore) {}

    private synchronized Batch take() {
        Batch taken = new Batch(waiting, lost);
        waiting = new LinkedHashMap<>();
        return taken;
    }

    private void write(Batch batch) {
        Part done = new Part();
        Part refusals = new Part();
        batch.events().forEach((event, times) -> (event.succeeded() ? done : refusals).add(event, times));
        if (batch.lostBefore() > lostWritten) {
            done.lines.add(AuditLine.ofLost(wallMillis.getAsLong(), batch.lostBefore() - lostWritten));
        }
        if (append(files, done)) {
            lostWritten = batch.lostBefore();
        }
        append(refused, refusals);
    }

    /** The lines for one set of files. */
    private static final class Part {
        private final List<String> lines = new ArrayList<>();
        private long events;

        void add(AuditEvent event, Times times) {
            lines.add(AuditLine.of(event, times.firstMs, times.count, times.revision, times.names));
            events += times.count;
        }
    }

    /** Returns whether the part was written; otherwise its events are lost. */
    private boolean append(AuditFiles to, Part part) {
        if (part.lines.isEmpty()) {
            return true;
        }
        try {
            to.append(part.lines);
            failing = false;
            return true;
        } catch (IOException e) {
            synchronized (this) {
                lost += part.events;
            }
            if (!failing) {
                LOG.warn("The audit log cannot be written; events are dropped and counted until it can", e);
            }
            failing = true;
            return false;
        }
    }

    /** Writes the queued events and stops. */
    @Override
    public void close() throws InterruptedException {
        close(STOP_MILLIS);
    }

    void close(long timeoutMillis) throws InterruptedException {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        writer.join(timeoutMillis);
    }
}
