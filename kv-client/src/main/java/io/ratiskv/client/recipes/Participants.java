package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Selects the keys of the processes in a {@link WaitQueue}. Such a key is exactly one of the prefixes followed by the
 * lease in 16 hexadecimal digits. The range may also contain keys of a recipe with a longer name, such as {@code dir/q}
 * for {@code dir}, which are skipped.
 *
 * @param range the range that contains the keys with these prefixes
 * @param etcd the further participants that use etcd's recipe; null if etcd has no such recipe
 * @param permits admits several participants at a time; null if each of them blocks all later ones
 */
record Participants(
        KeyRange range,
        List<Bytes> prefixes,
        @Nullable EtcdWaiters etcd,
        @Nullable Permits permits) {
    private static final int ID_DIGITS = 16;

    /** The number of keys read at a time, in case the range contains unrelated ones. */
    private static final int PAGE = 16;

    /** Only a compaction of the latest revision between two reads causes another attempt. */
    private static final int FIRST_ATTEMPTS_MAX = 5;

    /** The result of a search for a participant, and the revision at which it was read. */
    record Found(Optional<KeyValue> member, long revision) {}

    /** The rule of a semaphore; see {@link Participants#excess}. */
    interface Permits {
        long excess(List<KeyValue> ahead, @Nullable KeyValue own, Function<Bytes, @Nullable KeyValue> range);
    }

    /** Returns the participants with this prefix. */
    static Participants of(String prefix) {
        return new Participants(KeyRange.prefix(prefix), List.of(Bytes.of(prefix)), null, null);
    }

    /** Returns the participants with either of two prefixes that have a common start. */
    static Participants of(String begin, String one, String other) {
        return new Participants(
                KeyRange.prefix(begin), List.of(Bytes.of(begin + one), Bytes.of(begin + other)), null, null);
    }

    Participants and(EtcdWaiters others) {
        return new Participants(range, prefixes, others, permits);
    }

    boolean isExclusive() {
        return permits == null;
    }

    Range query(KeyRange keys) {
        return isExclusive() ? Range.of(keys).withKeysOnly() : Range.of(keys);
    }

    /**
     * Returns how many participants, or permits of a semaphore, must be released before an entry is admitted.
     *
     * @param range looks up a key of the range
     */
    long excess(List<KeyValue> ahead, @Nullable KeyValue own, Function<Bytes, @Nullable KeyValue> range) {
        return permits == null ? ahead.size() : permits.excess(ahead, own, range);
    }

    /** Returns whether a complete read of the range at the revision of an entry admits that entry. */
    boolean admits(RangeResult read, Waiter waiter) {
        Map<Bytes, KeyValue> byKey = new HashMap<>();
        read.entries().forEach(entry -> byKey.put(entry.key(), entry));
        List<KeyValue> ahead = read.entries().stream()
                .filter(entry -> !waiter.is(entry) && hasPrefix(entry))
                .toList();
        return excess(ahead, byKey.get(waiter.key()), byKey::get) <= 0;
    }

    static String id(long lease) {
        return HexFormat.of().toHexDigits(lease);
    }

    boolean contains(KeyValue entry) {
        return hasPrefix(entry) || (etcd != null && etcd.contains(entry));
    }

    boolean hasPrefix(KeyValue entry) {
        if (entry.lease() == 0) {
            // The key was restored from a copy of the store, and belongs to no process.
            return false;
        }
        for (Bytes prefix : prefixes) {
            if (entry.key().length() == prefix.length() + ID_DIGITS
                    && entry.key().startsWith(prefix)) {
                return endsWithId(entry.key().toArray());
            }
        }
        return false;
    }

    private static boolean endsWithId(byte[] key) {
        for (int i = key.length - ID_DIGITS; i < key.length; i++) {
            if ("0123456789abcdef".indexOf(key[i]) < 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether there is any participant. The reads are linearizable. */
    boolean exist(KvClient db) {
        return oldest(db, Range.of(range).withKeysOnly()).isPresent()
                || (etcd != null && etcd.lastBefore(db, Long.MAX_VALUE).member().isPresent());
    }

    /** Returns the participant with the oldest key, including its value. The read is linearizable. */
    Optional<KeyValue> first(KvClient db) {

        if (etcd == null) {
            return oldest(db, Range.of(range));
        }
        for (int attempt = 1; ; attempt++) {
            try {
                // First, because members can select these waiters only in the latest revision.
                Found other = etcd.first(db);
                Optional<KeyValue> own = oldest(db, Range.of(range).atRevision(other.revision()));
                long ownRevision = own.map(KeyValue::createRevision).orElse(Long.MAX_VALUE);
                Optional<KeyValue> older = other.member().filter(entry -> entry.createRevision() < ownRevision);
                return older.isPresent() ? etcd.withValue(db, older.get(), other.revision()) : own;
            } catch (CompactedException overtaken) {
                if (attempt == FIRST_ATTEMPTS_MAX) {
                    throw overtaken;
                }
            }
        }
    }

    private Optional<KeyValue> oldest(KvClient db, Range all) {
        Range sorted = all.order(Range.Order.ascending(Range.SortBy.CREATE_REVISION))
                .limit(PAGE)
                .consistency(Consistency.LINEARIZABLE);
        for (long from = 0; ; ) {
            RangeResult page = db.range(sorted.createdBetween(from, 0));
            Optional<KeyValue> member =
                    page.entries().stream().filter(this::hasPrefix).findFirst();
            if (member.isPresent() || !page.more()) {
                return member;
            }
            from = page.entries().get(page.entries().size() - 1).createRevision() + 1;
        }
    }
}
