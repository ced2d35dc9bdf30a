package io.ratiskv.jepsen.workload;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.jepsen.history.CallRecorder;
import io.ratiskv.jepsen.history.ReceivedItem;
import io.ratiskv.jepsen.history.WatchRequest;
import io.ratiskv.jepsen.history.WatchResult;
import io.ratiskv.jepsen.history.WatchSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongUnaryOperator;

/**
 * Runs one watcher, which receives and records one item at a time. It occasionally closes its watch and resumes through
 * another client, directly after the last revision that it saw, like a process that restarts from a bookmark.
 *
 * <p>Runs on its own thread. Any thread may call {@link #finish} and {@link #covered}.
 */
final class WatchReceiver {
    private static final Duration TIMEOUT = Duration.ofMillis(200);

    /** The pause after a watch could not be opened. */
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long REOPEN_MILLIS = 250;

    private final Plan plan;
    private final CallRecorder<WatchRequest, WatchResult> recorder;
    private final WatchValues values;
    private final Random random;
    private final int process;
    private final AtomicLong covered = new AtomicLong(-1);
    private final Thread thread;
    private volatile long target = Long.MAX_VALUE;
    private volatile boolean over;

    /**
     * The behaviour of a watcher.
     *
     * @param name the name shown to operators
     * @param spec its first request
     * @param clients the clients that it uses in turn
     * @param items the approximate number of items after which it reopens the watch; 0 for never
     * @param pauseMillis the pause after each item
     * @param windowBytes the flow-control window; 0 for the member's default
     * @param startFresh if present, maps the newest known revision to the position at which it restarts instead of
     *     resuming
     */
    record Plan(
            String name,
            WatchSpec spec,
            List<KvClient> clients,
            int items,
            int pauseMillis,
            int windowBytes,
            @org.jspecify.annotations.Nullable LongUnaryOperator startFresh) {
        Plan(String name, WatchSpec spec, List<KvClient> clients, int items) {
            this(name, spec, clients, items, 0, 0, null);
        }
    }

    WatchReceiver(Plan plan, CallRecorder<WatchRequest, WatchResult> recorder, WatchValues values, long seed) {
        this.plan = plan;
        this.recorder = recorder;
        this.values = values;
        this.random = new Random(seed);
        this.process = recorder.newProcess();
        this.thread = new Thread(this::run, "watcher-" + plan.name());
        thread.setDaemon(true);
    }

    WatchReceiver start() {
        thread.start();
        return this;
    }

    /** It ends once it knows everything up to this revision. */
    void finish(long revision) {
        target = revision;
    }

    /** Everything up to here was delivered; -1: not known yet. */
    long covered() {
        return covered.get();
    }

    /** Ends now, wherever it is. */
    void stop() {
        over = true;
        thread.interrupt();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(10));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean done() {
        return over || covered.get() >= target;
    }

    private void run() {
        WatchSpec spec = plan.spec();
        boolean resumed = false;
        try {
            while (!done()) {
                boolean compacted = live(spec, resumed);
                if (done()) {
                    return;
                }
                long at = covered.get();
                resumed = false;
                if (compacted) {
                    spec = plan.spec().snapshot();
                    covered.set(-1);
                } else if (plan.startFresh() != null && target == Long.MAX_VALUE) {
                    // Pause, so that history is not reread continuously.
                    Thread.sleep(REOPEN_MILLIS);
                    spec = plan.spec().at(plan.startFresh().applyAsLong(at));
                    covered.set(spec.startRevision() - 1);
                } else if (at >= 0) {
                    spec = plan.spec().at(at + 1);
                    resumed = true;
                }
            }
        } catch (InterruptedException e) {
            // Stopped.
            Thread.currentThread().interrupt();
        }
    }

    /** Opens the watch once and follows it to its end. Returns whether it ended because history was gone. */
    private boolean live(WatchSpec spec, boolean resumed) throws InterruptedException {
        KvClient client = plan.clients().get(random.nextInt(plan.clients().size()));
        var opening = recorder.begin(process, "open", new WatchRequest.Open(spec, resumed));
        try (WatchStream stream = client.watch(watch(spec))) {
            opening.ok(new WatchResult.Done());
            // From now on: the first item has the revision from which it delivers.
            stream.requestProgress();
            int items = plan.items() == 0 ? Integer.MAX_VALUE : 1 + random.nextInt(2 * plan.items());
            int taken = 0;
            while ((taken < items || target < Long.MAX_VALUE) && !done()) {
                Optional<WatchItem> item = stream.poll(TIMEOUT);
                if (item.isPresent()) {
                    took(item.get(), stream.revision());
                    taken++;
                    rest();
                } else if (target < Long.MAX_VALUE) {
                    stream.requestProgress();
                }
            }
            if (!done()) {
                recorder.begin(process, "open", new WatchRequest.Close()).ok(new WatchResult.Done());
            }
            return false;
        } catch (CompactedException e) {
            record(ReceivedItem.end(true, RecordedWorkload.describe(e)), 0);
            return true;
        } catch (KvException e) {
            if (!over) {
                record(ReceivedItem.end(false, RecordedWorkload.describe(e)), 0);
                LockSupport.parkNanos(AGAIN_NANOS);
            }
            return false;
        }
    }

    private Watch watch(WatchSpec spec) {
        Watch watch = Watch.of(KeyRange.between(spec.from(), spec.to())).named(plan.name());
        watch = switch (spec.start()) {
            case NOW -> watch.startingInBackground();
            case REVISION -> watch.from(spec.startRevision());
            case SNAPSHOT -> watch.fromSnapshot();
        };
        watch = spec.previous() ? watch.withPrevious() : watch;
        watch = spec.puts() ? watch : watch.onlyDeletes();
        watch = spec.deletes() ? watch : watch.onlyPuts();
        watch = spec.coalesced() ? watch.coalescing() : watch;
        watch = spec.resets() ? watch.resettingWhenCompacted() : watch.failingWhenCompacted();
        return plan.windowBytes() == 0 ? watch : watch.window(plan.windowBytes());
    }

    private void took(WatchItem item, long position) {
        ReceivedItem record = values.received(item);
        record(record, position);
        if (record.last()) {
            covered.set(record.revision());
        }
    }

    private void record(ReceivedItem item, long position) {
        recorder.begin(process, "take", new WatchRequest.Take()).ok(new WatchResult.Delivered(item, position));
    }

    private void rest() throws InterruptedException {
        if (plan.pauseMillis() > 0 && target == Long.MAX_VALUE) {
            Thread.sleep(plan.pauseMillis());
        }
    }
}
