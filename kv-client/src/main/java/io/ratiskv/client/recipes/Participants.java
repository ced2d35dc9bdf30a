package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.WaiterSelector;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Selects the keys of the processes in a {@link WaitQueue}. Such a key is exactly one of the prefixes followed by the
 * lease in 16 hexadecimal digits. The range may also contain keys of a recipe with a longer name, such as {@code dir/q}
 * for {@code dir}, which are skipped.
 *
 * @param range the range that contains the keys with these prefixes
 * @param etcd the further participants that use etcd's recipe; null if etcd has no such recipe
 */
record Participants(
        KeyRange range, List<Bytes> prefixes, @Nullable EtcdWaiters etcd) {
    private static final int ID_DIGITS = 16;

    /** The number of keys read at a time, in case the range contains unrelated ones. */
    private static final int PAGE = 16;

    /** Only a compaction of the latest revision between two reads causes another attempt. */
    private static final int FIRST_ATTEMPTS_MAX = 5;

    /** A waiter's predecessor, the revision at which it was read, and whether it is the only one with the prefixes. */
    record Last(Optional<KeyValue> member, long revision, boolean sole) {}

    /** Returns the participants with this prefix. */
    static Participants of(String prefix) {
        return new Participants(KeyRange.prefix(prefix), List.of(Bytes.of(prefix)), null);
    }

    /** Returns the participants with either of two prefixes that have a common start. */
    static Participants of(String begin, String one, String other) {
        return new Participants(KeyRange.prefix(begin), List.of(Bytes.of(begin + one), Bytes.of(begin + other)), null);
    }

    Participants and(EtcdWaiters others) {
        return new Participants(range, prefixes, others);
    }

    /** Omits etcd's recipe unless the predecessor uses it, or one of its keys is older than {@code revision}. */
    Participants narrowedTo(KvClient db, long revision, KeyValue predecessor) {
        boolean none = etcd != null
                && hasPrefix(predecessor)
                && etcd.lastBefore(db, revision).member().isEmpty();
        return none ? new Participants(range, prefixes, null) : this;
    }

    static String id(long lease) {
        return String.format("%0" + ID_DIGITS + "x", lease);
    }

    boolean contains(KeyValue entry) {
        return hasPrefix(entry) || (etcd != null && etcd.contains(entry));
    }

    /** Returns the selector that can watch this key, if the key is that of an anonymous waiter. */
    Optional<WaiterSelector> selectorOfAnonymous(Bytes key) {
        return Optional.ofNullable(etcd).map(EtcdWaiters::selector).filter(selector -> selector.isAnonymous(key));
    }

    private boolean hasPrefix(KeyValue entry) {
        if (entry.lease() == 0) {
            // The key was restored from a copy of the store, and belongs to no process.
            return false;
        }
        byte[] key = entry.key().toArray();
        return prefixes.stream().anyMatch(prefix -> isMember(key, prefix.toArray()));
    }

    private static boolean isMember(byte[] key, byte[] prefix) {
        return key.length == prefix.length + ID_DIGITS
                && java.util.Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)
                && new String(key, prefix.length, ID_DIGITS, StandardCharsets.ISO_8859_1).matches("[0-9a-f]+");
    }

    /**
     * Returns the participant to wait for: the last one with these prefixes whose key was created before
     * {@code revision}, or else the last such one that uses etcd's recipe. The reads are linearizable.
     */
    Last lastBefore(KvClient db, long revision) {
        Range newestFirst = Range.of(range).order(Range.Order.descending(Range.SortBy.CREATE_REVISION));
        Last last = find(db, newestFirst.withKeysOnly(), revision);
        return etcd == null || last.member().isPresent() ? last : etcd.lastBefore(db, revision);
    }

    /** Returns the participant with the oldest key, including its value. The read is linearizable. */
    Optional<KeyValue> first(KvClient db) {
        Range.Order oldest = Range.Order.ascending(Range.SortBy.CREATE_REVISION);
        if (etcd == null) {
            return find(db, Range.of(range).order(oldest), Long.MAX_VALUE).member();
        }
        for (int attempt = 1; ; attempt++) {
            try {
                // First, because members can select these waiters only in the latest revision.
                Last other = etcd.first(db);
                Range then = Range.of(range).order(oldest).atRevision(other.revision());
                Optional<KeyValue> own = find(db, then, Long.MAX_VALUE).member();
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

    private Last find(KvClient db, Range sorted, long before) {
        long from = 0;
        long to = before == Long.MAX_VALUE ? 0 : before - 1;
        while (true) {
            Range some = sorted.createdBetween(from, to).limit(PAGE).consistency(Consistency.LINEARIZABLE);
            RangeResult page = db.range(some);
            Optional<KeyValue> member =
                    page.entries().stream().filter(this::hasPrefix).findFirst();
            if (member.isPresent() || !page.more()) {
                return new Last(member, page.revision(), page.entries().size() == 1 && !page.more());
            }
            long seen = page.entries().get(page.entries().size() - 1).createRevision();
            if (sorted.order().descending()) {
                to = seen - 1;
            } else {
                from = seen + 1;
            }
        }
    }
}
