package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.Prefetcher;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreCursor;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;

/**
 * Deletes the rows that compaction has made unreachable. Each change contains or names the state that it superseded, so
 * scanning the changes up to the compact revision finds exactly the rows to delete, without reading any other.
 *
 * <p>Its progress depends on timing and differs between members, so it must never affect a response. The rows that it
 * deletes are never written again, so it runs concurrently with applying. Tombstones are the exception, because their
 * keys may be recreated.
 *
 * <p>Thread: one at a time.
 */
final class Compactor {
    /** The maximum size of one batch of deletions, in bytes. */
    private static final int BATCH_BYTES_MAX = 1 << 20;

    /**
     * The maximum tombstones removed in one batch, because checking whether their keys were recreated blocks applying.
     */
    private static final int GONE_MAX = 256;

    private final RocksStore store;
    private final KeyRewriter rewriter;

    /** The first change that this process has not scanned yet. Everything before it is deleted. */
    private byte[] position = KeyLayout.change(0, 0);

    /** Compact revision up to which nothing is left to do. */
    private volatile long doneUpTo;

    private final LongAdder forgotten = new LongAdder();

    Compactor(RocksStore store, KeyRewriter rewriter) {
        this.rewriter = rewriter;
        this.store = store;
    }

    /**
     * Processes some changes, oldest first.
     *
     * @param writer the lock that is held while an entry is applied
     * @return whether there is more to do
     */
    boolean scrub(long compactRevision, int changesMax, Lock writer) {
        if (compactRevision <= doneUpTo) {
            return false;
        }
        StoreBatch batch = store.newBatch();
        NavigableMap<byte[], Long> gone = new TreeMap<>(Arrays::compareUnsigned);
        byte[] from = position;
        byte[] next = from;
        int scanned = 0;
        boolean more = false;
        ChangeHead change = new ChangeHead();
        try (StoreCursor changes = store.cursor(Family.CHANGES, from, KeyLayout.change(compactRevision + 1, 0))) {
            for (boolean valid = changes.seekToFirst(); valid; valid = changes.next()) {
                byte[] at = changes.key();
                long revision = KeyLayout.revisionOfChange(at);
                if (scanned == changesMax || batch.sizeBytes() >= BATCH_BYTES_MAX || gone.size() == GONE_MAX) {
                    more = true;
                    break;
                }
                change.read(changes);
                forget(batch, revision, change);
                rewriter.changed(revision, change);
                if (change.deletes()) {
                    gone.put(change.key(), revision);
                }
                next = Arrays.copyOf(at, at.length + 1); // the key that follows directly
                scanned++;
            }
        }
        if (scanned > 0) {
            batch.deleteRange(Family.CHANGES, from, next);
            write(batch, gone, writer);
            gone.keySet().forEach(rewriter::tombstoneRemoved);
            position = next;
            forgotten.add(scanned);
        }
        if (!more) {
            doneUpTo = compactRevision;
        }
        return more;
    }

    /** The number of changes whose rows this process has deleted. Thread: any. */
    long forgotten() {
        return forgotten.sum();
    }

    /** Any thread. */
    long doneUpTo() {
        return doneUpTo;
    }

    private static void forget(StoreBatch batch, long revision, ChangeHead change) {
        if (change.signposted()) {
            HistoryIndex.delete(batch, revision, change.key());
        }
        if (change.movedRevision() > 0) {
            batch.delete(Family.VERSIONS, KeyLayout.version(change.key(), change.movedRevision()));
        }
    }

    /** Atomically, because a reader that saw a key's history without its tombstone would find the key alive. */
    private void write(StoreBatch batch, NavigableMap<byte[], Long> gone, Lock writer) {
        if (gone.isEmpty()) {
            store.write(batch);
            return;
        }
        Prefetcher.Batch reads = store.prefetch();
        gone.keySet().forEach(key -> reads.warm(() -> store.warm(Family.LATEST, key)));
        reads.await();
        writer.lock();
        try {
            gone.forEach((key, revision) -> {
                if (isNewest(key, revision)) {
                    batch.delete(Family.LATEST, key);
                }
            });
            store.write(batch);
        } finally {
            writer.unlock();
        }
    }

    /** If the key was written again, its tombstone is in history and is deleted with the change that superseded it. */
    private boolean isNewest(byte[] key, long revision) {
        KeyVersion newest = RowCodec.decodeNullable(key, store.get(Family.LATEST, key));
        return newest != null && newest.modRevision() == revision;
    }
}
