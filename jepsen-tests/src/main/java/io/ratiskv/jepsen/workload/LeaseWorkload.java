package io.ratiskv.jepsen.workload;

import io.ratiskv.client.Delete;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.jepsen.checker.AvailableTime;
import io.ratiskv.jepsen.checker.LeaseChecks;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.LeaseRequest;
import io.ratiskv.jepsen.history.LeaseResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Grants leases of one to three seconds, keeps them alive for a while, sometimes at the last moment, and then abandons
 * or revokes them. Meanwhile it attaches keys to them, detaches them and deletes them. A watch reports when each key is
 * deleted.
 */
final class LeaseWorkload extends RecordedWorkload<LeaseRequest, LeaseResponse> {
    /** A lease that is this late, in time during which the cluster was available, counts as never expiring. */
    static final Duration LATE_MAX = Duration.ofSeconds(20);

    private static final int TTL_MIN_MILLIS = 1_000;
    private static final int TTL_SPAN_MILLIS = 2_000;
    private static final int KEPT_MAX_MILLIS = 6_000;
    private static final int LEASES_PER_THREAD = 8;
    private static final int KEYS_PER_LEASE = 4;
    private static final Duration TIMEOUT = Duration.ofMillis(200);
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(8);
    private static final long READ_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long WATCH_TIMEOUT_SECONDS = 30;

    private final AtomicLong nextKey = new AtomicLong();
    private final List<List<Held>> held = new ArrayList<>();
    // Keys that were detached, or may have been.
    private final Set<String> loose = ConcurrentHashMap.newKeySet();
    private final int watcher = recorder().newProcess();
    private final CountDownLatch watching = new CountDownLatch(1);
    private volatile boolean over;
    private @Nullable Thread watch;

    /** A lease that this thread still does something with. Thread: that of its session. */
    private static final class Held {
        private final long id;
        private final long ttlNanos;
        private final long untilNanos;
        private final List<String> keys = new ArrayList<>();
        private long nextKeepNanos;

        Held(long id, long ttlMillis, long keptMillis) {
            this.id = id;
            this.ttlNanos = TimeUnit.MILLISECONDS.toNanos(ttlMillis);
            this.untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(keptMillis);
        }
    }

    LeaseWorkload(String name, WorkloadSetup setup) {
        super(name, setup);
        for (int i = 0; i < setup.threads(); i++) {
            held.add(new ArrayList<>());
        }
    }

    @Override
    void step(Session session) {
        if (session.number() == 0 && watch == null) {
            Thread thread = new Thread(this::watch, "lease-watch");
            thread.setDaemon(true);
            watch = thread;
            thread.start();
        }
        if (!isWatching()) {
            return;
        }
        List<Held> mine = held.get(session.number());
        if (session.random().nextInt(40) == 0) {
            session.call("read", new LeaseRequest.ReadAll(), () -> keys(session));
        } else if (mine.size() < LEASES_PER_THREAD && session.random().nextInt(4) == 0) {
            grant(session, mine);
        } else if (!mine.isEmpty()) {
            Held lease = mine.get(session.random().nextInt(mine.size()));
            if (!act(session, lease)) {
                mine.remove(lease);
            }
        }
        LockSupport.parkNanos(REST_NANOS);
    }

    /** No lease is granted before the watch is open, so that every expiry is observed. */
    private boolean isWatching() {
        try {
            return watching.await(REST_NANOS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void grant(Session session, List<Held> mine) {
        long ttlMillis = TTL_MIN_MILLIS + (long) session.random().nextInt(TTL_SPAN_MILLIS);
        Ended<LeaseResponse> ended = session.call(
                "grant",
                new LeaseRequest.Grant(ttlMillis),
                () -> new LeaseResponse.Granted(session.client().leases().grantOnce(Duration.ofMillis(ttlMillis))));
        if (ended.output() instanceof LeaseResponse.Granted granted) {
            Held lease = new Held(granted.id(), ttlMillis, session.random().nextInt(KEPT_MAX_MILLIS));
            renewed(session, lease);
            mine.add(lease);
        }
    }

    private void renewed(Session session, Held lease) {
        long now = System.nanoTime();
        // Between well before and only just in time.
        lease.nextKeepNanos =
                now + (long) (lease.ttlNanos * (0.2 + 0.75 * session.random().nextDouble()));
    }

    /** Acts on the lease. Returns false if the lease is abandoned from now on. */
    private boolean act(Session session, Held lease) {
        long now = System.nanoTime();
        if (now - lease.untilNanos > 0) {
            // Query some of the abandoned leases once they may have expired.
            if (session.random().nextInt(4) == 0) {
                return timeToLive(session, lease);
            }
            return session.random().nextInt(4) == 0 && revoke(session, lease);
        }
        if (now - lease.nextKeepNanos >= 0) {
            return keepAlive(session, lease);
        }
        return switch (session.random().nextInt(20)) {
            case 0, 1 -> timeToLive(session, lease);
            case 2 -> detach(session, lease);
            case 3, 4, 5, 6 -> delete(session, lease);
            case 7 -> revoke(session, lease);
            default -> attach(session, lease);
        };
    }

    private boolean revoke(Session session, Held lease) {
        session.call(
                "revoke",
                new LeaseRequest.Revoke(lease.id),
                () -> found(() -> {
                    session.client().leases().revoke(lease.id);
                    return new LeaseResponse.At(0);
                }));
        return false;
    }

    private boolean keepAlive(Session session, Held lease) {
        Ended<LeaseResponse> ended = session.call(
                "keep-alive",
                new LeaseRequest.KeepAlive(lease.id),
                () -> remaining(() -> session.client().leases().keepAlive(lease.id)));
        renewed(session, lease);
        return !(ended.output() instanceof LeaseResponse.Remaining remaining) || remaining.millis() > 0;
    }

    private boolean timeToLive(Session session, Held lease) {
        Ended<LeaseResponse> ended = session.call(
                "ttl",
                new LeaseRequest.TimeToLive(lease.id),
                () -> remaining(() -> session.anyPinned()
                        .leases()
                        .timeToLive(lease.id, session.random().nextBoolean())
                        .remaining()));
        return !(ended.output() instanceof LeaseResponse.Remaining remaining) || remaining.millis() > 0;
    }

    private boolean attach(Session session, Held lease) {
        if (lease.keys.size() < KEYS_PER_LEASE) {
            String key = String.format("%s%08d", setup.prefix(), nextKey.incrementAndGet());
            if (put(session, key, lease.id).ok()) {
                lease.keys.add(key);
            }
        }
        return true;
    }

    private boolean detach(Session session, Held lease) {
        if (lease.keys.size() > 1) {
            String key = lease.keys.remove(0);
            loose.add(key);
            put(session, key, 0);
        }
        return true;
    }

    private boolean delete(Session session, Held lease) {
        if (!lease.keys.isEmpty()) {
            String key = lease.keys.remove(0);
            session.call("delete", new LeaseRequest.Delete(key), () -> {
                var result = session.client().delete(Delete.key(key));
                // It may have gone with its lease.
                return result.deleted() == 0 ? null : new LeaseResponse.At(result.revision());
            });
        }
        return true;
    }

    private Ended<LeaseResponse> put(Session session, String key, long lease) {
        return session.call(
                "put",
                new LeaseRequest.Put(key, lease),
                () -> found(() -> {
                    Put put = lease == 0 ? Put.of(key, "") : Put.of(key, "").withLease(lease);
                    return new LeaseResponse.At(session.client().put(put).revision());
                }));
    }

    private static @Nullable LeaseResponse found(java.util.function.Supplier<LeaseResponse> call) {
        try {
            return call.get();
        } catch (LeaseNotFoundException e) {
            return null;
        }
    }

    private static LeaseResponse remaining(java.util.function.Supplier<Duration> call) {
        try {
            return new LeaseResponse.Remaining(Math.max(1, call.get().toMillis()));
        } catch (LeaseNotFoundException e) {
            return new LeaseResponse.Remaining(0);
        }
    }

    private LeaseResponse.Keys keys(Session session) {
        RangeResult found = session.client().range(Range.prefix(setup.prefix()).withKeysOnly());
        return new LeaseResponse.Keys(
                found.revision(),
                found.entries().stream().map(KeyValue::keyText).toList());
    }

    /** Thread: its own. */
    private void watch() {
        try (WatchStream stream = setup.clients()
                .get(0)
                .watch(Watch.prefix(setup.prefix())
                        .onlyDeletes()
                        .startingInBackground()
                        .resettingWhenCompacted())) {
            stream.requestProgress();
            while (!over) {
                Optional<WatchItem> item = stream.poll(TIMEOUT);
                if (item.isPresent()) {
                    watching.countDown();
                }
                // Keys that a reset reports as gone went at a revision that is not known.
                if (item.orElse(null) instanceof WatchItem.Changes changes) {
                    for (Event event : changes.events()) {
                        recorder()
                                .begin(watcher, "observed", new LeaseRequest.Observed())
                                .ok(new LeaseResponse.Gone(event.key().utf8(), event.revision()));
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    void readFinally(Session session) {
        // Wait until all keys with a lease are deleted, or until some are late enough for the checker to report them.
        long lateNanos = LATE_MAX.toNanos() + TimeUnit.MILLISECONDS.toNanos(TTL_MIN_MILLIS + TTL_SPAN_MILLIS + 1_000);
        long answeredNanos = 0;
        long last = System.nanoTime();
        while (session.call("read", new LeaseRequest.ReadAll(), () -> keys(session))
                                .output()
                        instanceof LeaseResponse.Keys keys
                && !loose.containsAll(keys.keys())
                && answeredNanos < lateNanos) {
            LockSupport.parkNanos(READ_EVERY_NANOS);
            long now = System.nanoTime();
            answeredNanos += Math.min(now - last, AvailableTime.STEP_MAX.toNanos());
            last = now;
        }
        over = true;
        Thread watching = watch;
        if (watching != null) {
            try {
                watching.join(TimeUnit.SECONDS.toMillis(WATCH_TIMEOUT_SECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while a watch ended", e);
            }
        }
    }

    @Override
    List<Verdict> verdicts(List<Call<LeaseRequest, LeaseResponse>> calls) {
        over = true;
        return LeaseChecks.verdicts(calls, LATE_MAX, setup.clockRateMax());
    }
}
