package io.ratiskv.server.apply;

import com.google.protobuf.ByteString;
import io.ratiskv.server.mvcc.ComparableKeyRows;
import io.ratiskv.server.queue.ComparableQueueRows;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RowRange;
import io.ratiskv.server.storage.StoreSnapshot;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * The stored rows after one entry, as one sequence that is equal on all members, whatever each has compacted, cooled or
 * written in steps. The rows of {@code meta} that only some releases write are omitted.
 *
 * <p>A <em>position</em> in the sequence is the number of a section followed by a key. Positions sort as unsigned
 * bytes; the empty one is the beginning.
 *
 * <p>Close it, because it pins old rows. Thread: one at a time.
 */
public final class ComparableRows implements AutoCloseable {
    /** Members compare digests only if this is equal. Raise it with every change of the sequence or of its digest. */
    public static final int VERSION = 1;

    /** The position after all rows. */
    public static final ByteString END = ByteString.copyFrom(new byte[] {Byte.MAX_VALUE});

    /** Reading a row costs about as much as reading this many bytes more. */
    private static final int ROW_OVERHEAD_BYTES = 64;

    private static final byte[] FIRST = {};

    private enum Section {
        COUNTERS,
        TABLES,
        MESSAGES,
        MESSAGE_IDS,
        SESSIONS,
        KEYS,
        HISTORY_INDEX,
        HISTORY
    }

    private static final List<Section> SECTIONS = List.of(Section.values());

    /**
     * The digest of consecutive rows.
     *
     * @param next the position after the last of them; {@link #END} if the sequence ended
     */
    public record Digest(long value, ByteString next) {}

    private final StoreSnapshot store;

    ComparableRows(StoreSnapshot store) {
        this.store = store;
    }

    /**
     * Computes the digest of the rows from a position on.
     *
     * @param bytesMax the row that reaches this size is the last
     * @param revisionMax later changes are omitted from the history, so that a reader can reach its end
     * @throws io.ratiskv.server.storage.StoreException if a row cannot be read
     */
    public Digest digest(ByteString from, long bytesMax, long revisionMax) {
        Digester digester = new Digester(bytesMax);
        byte[] key = from.isEmpty() ? FIRST : from.substring(1).toByteArray();
        for (int number = from.isEmpty() ? 0 : from.byteAt(0); number < SECTIONS.size(); number++) {
            digester.hash.add(number);
            visit(SECTIONS.get(number), key, revisionMax, digester);
            if (digester.bytesLeft <= 0) {
                ByteString section = ByteString.copyFrom(new byte[] {(byte) number});
                return new Digest(
                        digester.hash.value(), section.concat(ByteString.copyFrom(RowRange.after(digester.lastKey))));
            }
            key = FIRST;
        }
        return new Digest(digester.hash.value(), END);
    }

    private void visit(Section section, byte[] from, long revisionMax, Digester visitor) {
        ComparableKeyRows keys = new ComparableKeyRows(store);
        ComparableQueueRows queues = new ComparableQueueRows(store);
        switch (section) {
            case COUNTERS -> {
                byte[] applied = store.get(Family.META, Applied.ROW);
                if (from.length == 0 && applied != null) {
                    visitor.add(applied, keys.counters());
                }
            }
            case TABLES -> queues.untiered(from, visitor);
            case MESSAGES -> queues.messages(from, visitor);
            case MESSAGE_IDS -> queues.messageIds(from, visitor);
            case SESSIONS -> SessionRows.visitComparable(store, from, visitor);
            case KEYS -> keys.latest(from, visitor);
            case HISTORY_INDEX -> keys.versions(from, visitor);
            case HISTORY -> keys.changes(from, revisionMax, visitor);
        }
    }

    @Override
    public void close() {
        store.close();
    }

    private static final class Digester implements BiPredicate<byte[], byte[]> {
        final RollingHash hash = new RollingHash(0);
        long bytesLeft;
        byte[] lastKey = FIRST;

        Digester(long bytesMax) {
            this.bytesLeft = Math.max(1, bytesMax);
        }

        void add(byte[] key, byte[] row) {
            hash.add(key);
            hash.add(row);
            lastKey = key;
            bytesLeft -= (long) key.length + row.length + ROW_OVERHEAD_BYTES;
        }

        @Override
        public boolean test(byte[] key, byte[] row) {
            add(key, row);
            return bytesLeft > 0;
        }
    }
}
