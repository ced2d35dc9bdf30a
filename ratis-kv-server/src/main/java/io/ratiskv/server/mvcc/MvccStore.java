package io.ratiskv.server.mvcc;

import io.ratiskv.server.mvcc.ChangedKeys.Effect;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.Prefetcher;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreReader;
import io.ratiskv.server.work.EntryWork;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * The multi-version key-value store: the keys and their history, on top of one {@link RocksStore}.
 *
 * <p>Thread: one writer for {@link #begin} and {@link #write}; everything else on any.
 */
public final class MvccStore {
    /** Revision of a store in which nothing was ever written. */
    public static final long EMPTY_REVISION = 1;

    /** Sorts behind the longest key there is, whatever is in it. */
    static final byte[] AFTER_EVERY_KEY = new byte[64 * 1024];

    static {
        java.util.Arrays.fill(AFTER_EVERY_KEY, (byte) 0xFF);
    }

    /** About 100,000 ranges. A member with a small cache of newest states uses a quarter of its size, or 1 MiB. */
    private static final long EMPTY_RANGES_BYTES_MAX = 16 << 20;

    private final RocksStore store;
    private final long sortBytesMax;
    private final Compactor compactor;
    private final KeyRewriter rewriter;
    private final HistoryTimes times;
    private final NewestStates newest;
    private final RecentChanges recent;
    private final EmptyRanges empty;
    private final ChangeReader changes;
    private final EmptyRangeFinder finder;
    private volatile Counters counters;
    private long roomBytes;

    private MvccStore(
            RocksStore store, long sortBytesMax, long newestBytesMin, long newestBytesMax, Counters counters) {
        this.store = store;
        this.sortBytesMax = sortBytesMax;
        this.counters = counters;
        this.rewriter = new KeyRewriter(store, this::revision);
        this.compactor = new Compactor(store, rewriter);
        this.times = HistoryTimes.load(store);
        this.newest = new NewestStates(newestBytesMin, newestBytesMax, key -> store.getWritten(Family.LATEST, key));
        this.recent = new RecentChanges(counters.revision());
        this.empty = new EmptyRanges(Math.min(EMPTY_RANGES_BYTES_MAX, Math.max(1 << 20, newestBytesMin / 4)));
        this.changes = new ChangeReader(this);
        this.finder = new EmptyRangeFinder(this);
        store.writeWith(newest);
    }

    /**
     * @param sortBytesMax memory for one range read that is not in ascending key order
     * @param newestBytesMax memory for the newest states of the keys that were written last
     */
    public static MvccStore load(RocksStore store, long sortBytesMax, long newestBytesMax) {
        return load(store, sortBytesMax, newestBytesMax, newestBytesMax);
    }

    /** As above, with a cache that {@link #leaveRoomFor} can shrink to {@code newestBytesMin}. */
    public static MvccStore load(RocksStore store, long sortBytesMax, long newestBytesMin, long newestBytesMax) {
        return new MvccStore(store, sortBytesMax, newestBytesMin, newestBytesMax, counters(store));
    }

    /** Keeps the cache this far below its maximum size, because others need that heap. Thread: the writer. */
    public void leaveRoomFor(long bytes) {
        roomBytes = bytes;
        newest.leaveRoomFor(bytes);
    }

    /** Frees this much more for the entry that is being applied, before its batch is built. Thread: the writer. */
    void leaveRoomForEntry(long bytes) {
        newest.leaveRoomFor(roomBytes + bytes);
    }

    /** The heap that the cache has allocated. */
    public long cacheBytes() {
        return newest.allocatedBytes();
    }

    public long revision() {
        return counters.revision();
    }

    /** Oldest readable revision; 0 if nothing was compacted. */
    public long compactRevision() {
        return counters.compactRevision();
    }

    /** Keys that exist at the newest revision. */
    public long keys() {
        return counters.keys();
    }

    /**
     * The state at a revision, 0 = newest.
     *
     * @throws CompactedException if it is compacted
     * @throws FutureRevisionException if it is not there yet
     */
    public ReadView viewAt(long revision) {
        Counters now = counters;
        if (revision > now.revision()) {
            throw new FutureRevisionException(now.revision());
        }
        long wanted = revision <= 0 ? now.revision() : revision;
        if (wanted < now.compactRevision()) {
            throw new CompactedException(now.compactRevision());
        }
        return new ReadView(this, wanted);
    }

    /** What happened, revision by revision. */
    public ChangeReader changes() {
        return changes;
    }

    /**
     * Starts on one Raft entry. Nothing shows before {@link #write}.
     *
     * @param layout where this entry has superseded states go; {@link HistoryLayout#MOVED} never comes after the other
     */
    public WriteTxn begin(HistoryLayout layout, ReadBound readBound, EntryWork work) {
        return new WriteTxn(this, counters, layout, readBound, work);
    }

    /** As above, without a bound on the bytes that commands read. */
    public WriteTxn begin(HistoryLayout layout) {
        return begin(layout, ReadBound.NONE, new EntryWork());
    }

    /**
     * Writes what an entry has changed: reads see it from now on. It may wait in memory for others to be written with.
     *
     * @param txn finished; its batch must not be used again
     */
    public void write(WriteTxn txn) {
        // In this order: see RecentChanges, EmptyRanges and NewestStates.
        recent.add(txn.changed());
        updateEmptyRanges(txn.changed());
        store.writeLater(txn.batch(), () -> txn.newestTo(newest));
        counters = txn.counters();
    }

    private void updateEmptyRanges(ChangedKeys changed) {
        for (int i = 0; i < changed.size(); i++) {
            if (changed.effect(i) == Effect.CREATE) {
                empty.created(changed.key(i));
            } else if (changed.effect(i) == Effect.DELETE && !empty.deleted(changed.key(i), changed.revision(i))) {
                finder.deleted(changed.key(i));
            }
        }
    }

    /**
     * Makes the next revisions start far above the current one, and marks all existing history as compacted. It takes
     * effect when the store is reopened.
     *
     * @return the new newest revision, which represents the current state
     */
    public long goForward(StoreBatch batch, long revisions) {
        long revision = Math.addExact(counters.revision(), revisions);
        batch.put(Family.META, Counters.ROW, new Counters(revision, revision, counters.keys()).encode());
        return revision;
    }

    /** Keys that exist at the newest revision, counted by reading them all. */
    public long countByReading() {
        long found = 0;
        try (StoreCursor cursor = store.cursorOverAll(Family.LATEST)) {
            RowCodec.Head head = new RowCodec.Head();
            for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
                head.read(cursor.row());
                found += head.isTombstone() ? 0 : 1;
            }
        }
        return found;
    }

    /** When which revision was reached, for keeping history by time. Thread: the writer. */
    public HistoryTimes times() {
        return times;
    }

    /**
     * Deletes one slice of the rows that compaction has made unreachable. When none are left, it searches for ranges
     * with many deleted keys, so that reads need not. Thread: one at a time, concurrently with the writer.
     *
     * @param changesMax the maximum number of changes to process
     * @param writer the lock that is held while an entry is applied
     * @return whether there is more to do
     */
    public boolean scrub(int changesMax, Lock writer) {
        boolean more = compactor.scrub(counters.compactRevision(), changesMax, writer);
        if (!more) {
            finder.step();
        }
        return more;
    }

    /** The number of changes whose rows {@link #scrub} has deleted so far. */
    public long scrubbedChanges() {
        return compactor.forgotten();
    }

    public KeyRewriter rewriter() {
        return rewriter;
    }

    public HistorySize historySize() {
        return new HistorySize() {
            @Override
            public long revision() {
                return counters.revision();
            }

            @Override
            public long compactRevision() {
                return counters.compactRevision();
            }

            @Override
            public long scrubbedRevision() {
                return compactor.doneUpTo();
            }

            @Override
            public long bytes(long afterRevision, long upToRevision) {
                return afterRevision >= upToRevision
                        ? 0
                        : store.space()
                                .approximateBytes(
                                        Family.CHANGES,
                                        KeyLayout.change(afterRevision + 1, 0),
                                        KeyLayout.change(upToRevision + 1, 0));
            }
        };
    }

    /**
     * The approximate stored size of the newest states of these keys, estimated from the tables' indexes. Never waits
     * for a write, because admission calls it on an event loop.
     */
    public long approximateBytes(KeyInterval interval) {
        byte[] to = interval.to();
        return store.space().approximateWrittenBytes(Family.LATEST, interval.from(), to == null ? AFTER_EVERY_KEY : to);
    }

    /** Adds a read of the key's newest state, unless that is cached. */
    public void prefetch(byte[] key, Prefetcher.Batch reads) {
        if (!newest.touch(key)) {
            reads.add(() -> newest.touch(key) ? 0 : newest.load(key).length);
        }
    }

    /** Adds the first read of a scan. RocksDB reads ahead within a long scan. */
    public void prefetch(KeyInterval interval, Prefetcher.Batch reads) {
        reads.warm(() -> {
            EmptyRange skipped = empty.containing(interval.from());
            if (skipped != null) {
                return interval.contains(skipped.to()) ? store.warm(Family.LATEST, skipped.to()) : 0;
            }
            try (StoreCursor rows = store.cursorOverWritten(Family.LATEST, interval.from(), interval.to())) {
                return rows.seekToFirst() ? rows.rowPrefix(new byte[1]) : 0;
            }
        });
    }

    /** The key's newest state, tombstones included; it may be newer than what the caller reads at. */
    @Nullable
    KeyVersion newest(byte[] key) {
        store.requireOpen();
        return RowCodec.decodeNullable(key, newest.load(key));
    }

    /** Like {@link #newest}, but also returns null if that would need to read the store. */
    @Nullable
    KeyVersion newestInMemory(byte[] key) {
        store.requireOpen();
        return RowCodec.decodeNullable(key, newest.find(key));
    }

    RecentChanges recent() {
        return recent;
    }

    EmptyRanges empty() {
        return empty;
    }

    private static Counters counters(StoreReader reader) {
        byte[] row = reader.get(Family.META, Counters.ROW);
        return row == null ? Counters.EMPTY : Counters.decode(row);
    }

    RocksStore store() {
        return store;
    }

    long sortBytesMax() {
        return sortBytesMax;
    }

    void requireReadable(long revision) {
        long oldest = counters.compactRevision();
        if (revision < oldest) {
            throw new CompactedException(oldest);
        }
    }
}
