package io.ratiskv.server.raft;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.storage.Prefetcher;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes the entries that follow the one being applied, committed or not, and starts to prefetch their rows. It serves
 * Raft followers, catching up and replay; the leader prefetches for its own entries when it proposes them.
 *
 * <p>Thread: apply, except for {@link #appending}.
 */
final class LogReadAhead {
    /** Enough to keep all reading threads busy with entries of one key. */
    static final int ENTRIES_MAX = 2 * Prefetcher.THREADS;

    private static final Logger LOG = LoggerFactory.getLogger(LogReadAhead.class);
    private static final long BYTES_MAX = 1 << 20;
    /**
     * An entry that takes longer to get has made Ratis load a segment. Ratis may evict that segment again until applying
     * has reached it, and would then load it for each further entry.
     */
    private static final long LOADED_NANOS = 2_000_000;

    /** This member's log. */
    interface Entries {
        /** Returns null if there is no such entry. */
        @Nullable
        LogEntryProto get(long index) throws IOException;
    }

    private record Decoded(long term, long index, int bytes, CommandBatch batch, Prefetcher.Batch reads) {
        /** A new leader or a snapshot may have replaced what was read ahead. */
        boolean is(LogEntryProto entry) {
            return index == entry.getIndex() && term == entry.getTerm();
        }
    }

    private final Entries log;
    private final LongSupplier nanoTime;
    private final Deque<Decoded> ahead = new ArrayDeque<>();
    private long bytes;
    private volatile long lastRead;
    private final AtomicReference<@Nullable Decoded> early = new AtomicReference<>();
    /** Reading ahead pauses until this entry is applied. */
    private long pausedAt = -1;

    LogReadAhead(Entries log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    /** Starts the prefetch for an entry that arrives while there is nothing to apply. */
    void appending(LogEntryProto entry, ReplicatedState state) {
        if (entry.getIndex() > lastRead && entry.getIndex() == state.applied().index() + 1) {
            try {
                Decoded next = decode(entry, state);
                next.reads().start();
                early.set(next);
            } catch (IOException e) {
                LOG.debug("Entry {} is not read ahead: {}", entry.getIndex(), e.toString());
            }
        }
    }

    /** Returns the commands of the entry that is applied next, once its rows have been prefetched. */
    CommandBatch take(LogEntryProto entry, ReplicatedState state) throws IOException {
        Decoded first = ahead.poll();
        Decoded appended = early.getAndSet(null);
        if (first != null && first.is(entry)) {
            bytes -= first.bytes();
        } else {
            clear();
            lastRead = entry.getIndex();
            first = appended != null && appended.is(entry) ? appended : decode(entry, state);
        }
        for (long index = lastRead + 1;
                entry.getIndex() > pausedAt
                        && index <= entry.getIndex() + ENTRIES_MAX
                        && bytes < BYTES_MAX
                        && read(index, state);
                index++) {
            lastRead = index;
        }
        first.reads().await();
        return first.batch();
    }

    void clear() {
        ahead.clear();
        bytes = 0;
    }

    /** Returns whether the entry exists. */
    private boolean read(long index, ReplicatedState state) {
        try {
            long begun = nanoTime.getAsLong();
            LogEntryProto entry = log.get(index);
            if (nanoTime.getAsLong() - begun > LOADED_NANOS) {
                pausedAt = index;
            }
            if (entry != null && entry.hasStateMachineLogEntry()) {
                Decoded next = decode(entry, state);
                next.reads().start();
                ahead.add(next);
                bytes += next.bytes();
            }
            return entry != null;
        } catch (IOException | RuntimeException e) {
            // The log may be closing or being truncated. Any other failure recurs when the entry is applied.
            LOG.debug("Entry {} is not read ahead: {}", index, e.toString());
            pausedAt = index;
            return false;
        }
    }

    private static Decoded decode(LogEntryProto entry, ReplicatedState state) throws IOException {
        var data = entry.getStateMachineLogEntry().getLogData();
        CommandBatch batch = EntryData.decode(data);
        return new Decoded(entry.getTerm(), entry.getIndex(), data.size(), batch, state.prefetch(batch));
    }
}
