package io.ratiskv.server.raft;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.consensus.EntryStages;
import io.ratiskv.server.storage.Prefetcher;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A batch that this member has proposed, until its results are known. It is itself the message passed to Ratis, so the
 * leader neither parses the entry again nor serializes the results, and can tell its own entries from all others.
 */
final class PendingBatch implements Message {
    private final CommandBatch batch;
    private final ByteString entry;
    private final CompletableFuture<List<byte[]>> results = new CompletableFuture<>();
    private final EntryStages stages;
    private volatile long indexMax = -1;
    private volatile boolean appended;
    private volatile Prefetcher.@Nullable Batch reads;

    /** @param entry the batch, serialized */
    PendingBatch(CommandBatch batch, ByteString entry, EntryStages stages) {
        this.batch = batch;
        this.entry = entry;
        this.stages = stages;
    }

    EntryStages stages() {
        return stages;
    }

    @Override
    public ByteString getContent() {
        return entry;
    }

    CommandBatch batch() {
        return batch;
    }

    /** Starts to read the rows that applying will need. */
    void prefetch(ReplicatedState state) {
        reads = state.prefetch(batch).start();
    }

    void awaitPrefetch() {
        Prefetcher.Batch started = reads;
        if (started != null) {
            started.await();
        }
    }

    CompletableFuture<List<byte[]>> results() {
        return results;
    }

    /** It is in the log, at this index or before. */
    void appendedUpTo(long index) {
        indexMax = index;
    }

    /** This member's log is on disk up to this entry. Returns whether this one is. */
    boolean durableUpTo(long index, long nowNanos) {
        if (indexMax >= 0 && indexMax <= index && stages.durableNanos() == 0) {
            stages.durable(nowNanos);
        }
        return stages.durableNanos() != 0;
    }

    /** From here on a failure means "unknown": the entry may commit under another leader. */
    void markAppended() {
        appended = true;
    }

    boolean appended() {
        return appended;
    }
}
