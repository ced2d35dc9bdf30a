package io.ratiskv.jepsen.workload;

import io.ratiskv.client.Event;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.CallRecorder;
import io.ratiskv.jepsen.history.LockRequest;
import io.ratiskv.jepsen.history.LockResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Watches the keys that locks protect and records each write to them.
 *
 * <p>Runs on its own thread.
 */
public final class LockEffects implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMillis(200);

    private final CallRecorder<LockRequest, LockResponse> recorder;
    private final int process;
    private final String locks;
    private final String protects;
    private final Runnable seen;
    private final WatchStream stream;
    private final Thread thread;
    private volatile long target = Long.MAX_VALUE;

    /**
     * Starts watching.
     *
     * @param locks the prefix of the locks' names
     * @param protects the prefix of the keys that they protect
     * @param beganNanos the time from which timestamps are measured
     * @param seen called by the watching thread for each effect
     */
    public LockEffects(KvClient client, String locks, String protects, long beganNanos, Runnable seen) {
        recorder = new CallRecorder<>(beganNanos);
        process = recorder.newProcess();
        this.locks = locks;
        this.protects = protects;
        this.seen = seen;
        stream = client.watch(Watch.prefix(protects).fromSnapshot().named("effects"));
        thread = new Thread(this::run, "lock-effects");
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (stream.revision() < target) {
                Optional<WatchItem> item = stream.poll(TIMEOUT);
                if (item.isPresent()) {
                    take(item.get());
                } else if (target < Long.MAX_VALUE) {
                    stream.requestProgress();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void take(WatchItem item) {
        if (item instanceof WatchItem.Changes changes) {
            changes.events().stream().map(Event::keyValue).forEach(this::effect);
        } else if (item instanceof WatchItem.Reset reset) {
            // The newest of each key is an effect like any other.
            reset.entries().forEach(this::effect);
        } else if (item instanceof WatchItem.Snapshot snapshot) {
            snapshot.entries().forEach(this::effect);
        }
    }

    private void effect(KeyValue entry) {
        String lock = locks + entry.keyText().substring(protects.length());
        recorder.begin(process, "observed", new LockRequest.Observed(lock)).ok(answer(entry));
        seen.run();
    }

    private static LockResponse.Effect answer(KeyValue entry) {
        String value = entry.valueText();
        return new LockResponse.Effect(
                Long.parseLong(value.substring(0, value.indexOf(':'))), value, entry.modRevision());
    }

    /**
     * Reads what each lock protects, after all holders have ended; returns the revision at which that was.
     *
     * @param count of locks, numbered from 0
     */
    public long readFinally(KvClient client, int count) {
        int reader = recorder.newProcess();
        long revision = 0;
        for (int i = 0; i < count; i++) {
            // Under the name of events from the watch: there are too few to be a function of their own.
            CallRecorder<LockRequest, LockResponse>.OpenCall call =
                    recorder.begin(reader, "observed", new LockRequest.Read(locks + i));
            RangeResult found = client.range(Range.key(protects + i));
            revision = found.revision();
            call.ok(found.entries().stream()
                    .findFirst()
                    .<LockResponse>map(LockEffects::answer)
                    .orElseGet(LockResponse.Done::new));
        }
        return revision;
    }

    /** Ends once everything up to this revision was delivered, or after half a minute; returns what was delivered. */
    public List<Call<LockRequest, LockResponse>> finish(long revision) {
        target = revision;
        try {
            thread.join(TimeUnit.SECONDS.toMillis(30));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a watch ended", e);
        }
        return recorder.calls();
    }

    @Override
    public void close() {
        stream.close();
    }
}
