package io.ratiskv.cli.etcd;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Compares the keys and values of an etcd and of the cluster, each at one revision.
 *
 * <p>Each page of the cluster determines the interval that is read from etcd. If both sides agree, etcd's responses are
 * therefore as small as those pages, although etcd cannot limit them by bytes. Open-ended requests would also take
 * quadratic time, because etcd counts all keys of a range whatever its limit.
 */
public final class EtcdComparison {
    /** The comparison stops after this many differences. */
    public static final int DIFFERENCES_MAX = 100;

    /** Bounds a response where etcd has other keys or larger values than the cluster. */
    private static final int LIMIT_MAX = 1000;

    private static final int LIMIT_MIN = 8;
    private static final Bytes KVCTL_KEYS = Bytes.of("_kvctl/");

    /** A key that differs, and how. Values are never quoted, because they may be secrets. */
    public record Difference(Bytes key, String reason) {}

    /**
     * The outcome of a comparison.
     *
     * @param equal the number of keys that are the same on both sides
     * @param etcdChanged whether etcd was written to during the comparison
     */
    public record Result(
            long equal, List<Difference> differences, long etcdRevision, long clusterRevision, boolean etcdChanged) {}

    private final EtcdEndpoint etcd;
    private final List<Difference> differences = new ArrayList<>();

    /** The entries of the cluster's current page that etcd has not reached yet. */
    private final Deque<KeyValue> unmatched = new ArrayDeque<>();

    private long equal;
    private long etcdRevision;
    private boolean etcdChanged;

    private EtcdComparison(EtcdEndpoint etcd) {
        this.etcd = etcd;
    }

    /**
     * Compares the keys with this prefix.
     *
     * @param progress receives the number of equal keys after each page
     * @throws EtcdException if etcd cannot be read; the client's exceptions are passed on too
     */
    public static Result run(EtcdEndpoint etcd, Kv cluster, Bytes prefix, LongConsumer progress) {
        return new EtcdComparison(etcd).compare(cluster, KeyRange.prefix(prefix), progress);
    }

    private Result compare(Kv cluster, KeyRange keys, LongConsumer progress) {
        Iterator<RangeResult> pages = cluster.pages(Range.of(keys));
        Bytes start = keys.start();
        RangeResult page;
        do {
            page = pages.next();
            Bytes end = page.nextKey().orElse(keys.end());
            compareInterval(KeyRange.of(start, end), page.entries());
            progress.accept(equal);
            start = end;
        } while (page.nextKey().isPresent() && !isFull());
        return new Result(equal, List.copyOf(differences), etcdRevision, page.revision(), etcdChanged);
    }

    private void compareInterval(KeyRange interval, List<KeyValue> inCluster) {
        unmatched.addAll(inCluster);
        int limit = Math.max(LIMIT_MIN, Math.min(LIMIT_MAX, inCluster.size()));
        Optional<KeyRange> rest = Optional.of(interval);
        while (rest.isPresent() && !isFull()) {
            EtcdPage page = EtcdPage.read(etcd, rest.get(), etcdRevision, limit, this::match);
            if (etcdRevision == 0) {
                etcdRevision = page.latestRevision();
            }
            etcdChanged |= page.latestRevision() != etcdRevision;
            rest = page.rest();
        }
        while (!unmatched.isEmpty()) {
            onlyInCluster(unmatched.remove());
        }
    }

    private void match(EtcdPage.Entry theirs) {
        while (!unmatched.isEmpty() && unmatched.element().key().compareTo(theirs.key()) < 0) {
            onlyInCluster(unmatched.remove());
        }
        if (unmatched.isEmpty() || !unmatched.element().key().equals(theirs.key())) {
            differs(theirs.key(), "only in etcd");
            return;
        }
        KeyValue ours = unmatched.remove();
        if (!ours.value().equals(theirs.value())) {
            differs(ours.key(), "the values differ");
        } else if (theirs.leased() != (ours.lease() != 0)) {
            differs(ours.key(), theirs.leased() ? "has a lease only in etcd" : "has a lease only in the cluster");
        } else {
            equal++;
        }
    }

    private void onlyInCluster(KeyValue ours) {
        if (!ours.key().startsWith(KVCTL_KEYS)) {
            differs(ours.key(), "only in the cluster");
        }
    }

    private void differs(Bytes key, String reason) {
        if (!isFull()) {
            differences.add(new Difference(key, reason));
        }
    }

    private boolean isFull() {
        return differences.size() == DIFFERENCES_MAX;
    }
}
