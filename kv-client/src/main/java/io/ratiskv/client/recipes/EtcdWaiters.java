package io.ratiskv.client.recipes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.WaiterSelector;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the holders and waiters of a name that use etcd's recipe, in their own client or through a gateway. Each has
 * the key {@code NAME/LEASE}, and waits for all older keys under {@code NAME/}, which include those of this package.
 * Both sides therefore form one queue if this package also waits for their older keys.
 *
 * <p>A key counts only if it is named after the lease to which it is attached, without leading zeros. That excludes an
 * application's own keys, and those of longer names.
 *
 * <p>Each request has a {@link WaiterSelector}, for which a member returns only the first and the last waiter on a lease
 * of a gateway.
 */
final class EtcdWaiters {
    /** A lease that the store has numbered is at least 2^32. */
    private static final Pattern GIVEN_LEASE = Pattern.compile("[1-9a-f][0-9a-f]{8,15}");

    private final WaiterSelector selector;
    private final Bytes prefix;

    private EtcdWaiters(String name, boolean isElection) {
        this.selector = new WaiterSelector(name, isElection);
        this.prefix = Bytes.of(name + "/");
    }

    static EtcdWaiters ofLock(String name) {
        return new EtcdWaiters(name, false);
    }

    static EtcdWaiters ofElection(String name) {
        return new EtcdWaiters(name, true);
    }

    WaiterSelector selector() {
        return selector;
    }

    /** Returns the ranges in which its keys can be, without the candidates of a Java election. */
    List<KeyRange> ranges() {
        KeyRange all = selector.keys();
        return selector.election()
                ? List.of(all.below(selector.name() + "/c/"), all.atOrAbove(selector.name() + "/c0"))
                : List.of(all);
    }

    boolean contains(KeyValue entry) {
        if (selector.isAnonymous(entry.key()) || selector.isUndetermined(entry)) {
            return true;
        }
        if (entry.lease() == 0 || !entry.key().startsWith(prefix)) {
            return false;
        }
        String id = afterPrefix(entry.key());
        // Go's client and the gateway write the lease in hexadecimal, and the client for Node.js in decimal.
        if (id.equals(Long.toHexString(entry.lease())) || id.equals(Long.toString(entry.lease()))) {
            return true;
        }
        // A leader that resumes in a new session and proclaims a value moves its key to that session's lease.
        return selector.election()
                && entry.version() > 1
                && GIVEN_LEASE.matcher(id).matches();
    }

    /** Returns the last waiter whose key was created before {@code revision}. */
    Participants.Found lastBefore(KvClient db, long revision) {
        Range earlier = Range.ofWaiters(selector).createdBetween(0, revision == Long.MAX_VALUE ? 0 : revision - 1);
        return find(db, earlier, true);
    }

    /** Waits until a waiter may have left, the caller's lease has ended or the deadline has passed. */
    void awaitEnd(KvClient db, Participants.Found found, Waiter caller, Deadline deadline) throws InterruptedException {
        if (deadline.isOver()) {
            return;
        }
        Bytes other = found.member().orElseThrow().key();
        Watch watch = selector.isAnonymous(other)
                ? Watch.ofWaiters(selector)
                : Watch.of(KeyRange.key(other)).onlyDeletes();
        try (WatchStream stream = db.watch(
                watch.from(found.revision() + 1).resettingWhenCompacted().named("line " + other))) {
            while (!deadline.isOver() && caller.isAlive()) {
                Optional<WatchItem> item = stream.poll(deadline.slice());
                item.ifPresent(accepted -> deadline.beginWaiting());
                if (item.isPresent() && mayEnd(other, item.get())) {
                    return;
                }
            }
        }
    }

    /** A watch of waiters reports all of them, and under their own keys once the user may read those. */
    private boolean mayEnd(Bytes other, WatchItem item) {
        if (item instanceof WatchItem.Changes changes) {
            return changes.events().stream()
                    .anyMatch(event ->
                            !event.isPut() && (event.key().equals(other) || !selector.isAnonymous(event.key())));
        }
        return !(item instanceof WatchItem.Progress);
    }

    /** Returns the waiter with the oldest key, without its value, and the revision at which it had that key. */
    Participants.Found first(KvClient db) {
        return find(db, Range.ofWaiters(selector), false);
    }

    /** Reads the value that a waiter had at a revision. */
    Optional<KeyValue> withValue(KvClient db, KeyValue waiter, long revision) {
        requireReadable(waiter);
        return read(db, Range.key(waiter.key()).atRevision(revision)).entries().stream()
                .findFirst();
    }

    void requireReadable(KeyValue leader) {
        if (selector.isAnonymous(leader.key())) {
            throw new PermissionDeniedException(
                    "the leader of '" + selector.name() + "' is a caller of a gateway, whose proposal this user may not"
                            + " read: grant 'read' on the whole prefix '" + selector.name() + "/'",
                    null);
        }
    }

    private Participants.Found find(KvClient db, Range waiters, boolean newest) {
        RangeResult result = readWaiters(db, waiters.withKeysOnly());
        Comparator<KeyValue> byAge = Comparator.comparingLong(KeyValue::createRevision);
        return new Participants.Found(
                result.entries().stream().filter(this::contains).min(newest ? byAge.reversed() : byAge),
                result.revision());
    }

    /** Has one character for each byte. */
    private String afterPrefix(Bytes key) {
        return new String(key.toArray(), prefix.length(), key.length() - prefix.length(), ISO_8859_1);
    }

    /**
     * A member chooses whether to reveal the keys before it authorizes the read, and so denies it if the user loses the
     * grant in between. It then serves the second request without revealing them.
     */
    private RangeResult readWaiters(KvClient db, Range waiters) {
        try {
            return read(db, waiters);
        } catch (PermissionDeniedException possiblyNarrowed) {
            return read(db, waiters);
        }
    }

    private RangeResult read(KvClient db, Range range) {
        try {
            return db.range(range.consistency(Consistency.LINEARIZABLE));
        } catch (PermissionDeniedException denied) {
            String message = "'" + selector.name() + "' needs 'read' on its own keys, to see holders at a gateway: "
                    + denied.getMessage();
            throw new PermissionDeniedException(message, null).initDetail(denied.detail());
        }
    }
}
