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
import java.util.Arrays;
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
 * <p>Each request has a {@link WaiterSelector}. A member that supports it returns only keys on leases of a gateway, in
 * one response. A member of release 0.4 returns the pages of the whole range, in which keys on any lease count. Both
 * include every holder whose lease a gateway has granted, so its exclusion does not depend on which member responds.
 */
final class EtcdWaiters {
    /** For members of release 0.4. Large, because the range may also contain an application's keys. */
    private static final int PAGE = 1000;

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

    /**
     * Returns the last waiter whose key was created before {@code revision}. Such keys can only disappear, so the pages
     * need not be of one revision.
     */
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
        try (WatchStream stream = db.watch(watch.from(found.revision() + 1).named("line " + other))) {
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

    /**
     * Reads in the order of keys, because a member scans the whole range for each page of any other order. The pages of
     * a search for the oldest key are of one revision.
     */
    private Participants.Found find(KvClient db, Range all, boolean newest) {
        Range rest = all.withKeysOnly().limit(PAGE);
        KeyValue found = null;
        long foundAt = 0;
        while (true) {
            RangeResult page = readPage(db, rest);
            for (KeyValue entry : page.entries()) {
                if (contains(entry) && (found == null || newest == (entry.createRevision() > found.createRevision()))) {
                    found = entry;
                    foundAt = page.revision();
                }
            }
            Optional<Bytes> next = page.nextKey();
            if (next.isEmpty()) {
                return new Participants.Found(Optional.ofNullable(found), found == null ? page.revision() : foundAt);
            }
            rest = rest.over(
                    new KeyRange(skippingLongerName(next.get()), all.keys().end()));
            if (!newest) {
                rest = rest.atRevision(page.revision());
            }
        }
    }

    /** Returns the end of {@code NAME/x/} for a key under that prefix, and otherwise the key. */
    private Bytes skippingLongerName(Bytes key) {
        int slash = afterPrefix(key).indexOf('/');
        if (slash < 0) {
            return key;
        }
        byte[] longerName = Arrays.copyOf(key.toArray(), prefix.length() + slash + 1);
        return Bytes.of(longerName).prefixEnd();
    }

    /** Has one character for each byte. */
    private String afterPrefix(Bytes key) {
        return new String(key.toArray(), prefix.length(), key.length() - prefix.length(), ISO_8859_1);
    }

    /**
     * A member chooses whether to reveal the keys before it authorizes the read, and so denies it if the user loses the
     * grant in between. It then serves the second request without revealing them.
     */
    private RangeResult readPage(KvClient db, Range waiters) {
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
            String name = selector.name();
            String message = "'" + name
                    + "' needs 'read' on its own keys, or with members of release 0.4 'read' on the whole prefix '"
                    + name + "/', to see holders at a gateway: " + denied.getMessage();
            throw new PermissionDeniedException(message, null).initDetail(denied.detail());
        }
    }
}
