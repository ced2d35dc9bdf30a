package io.ratiskv.client.internal.connection.retry;

import io.ratiskv.client.KvException;
import io.ratiskv.client.internal.connection.threads.NetworkThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds the calls in flight and the single timer that wakes them. Nearly all calls complete long before their timeout,
 * so an occasional scan is cheaper than setting and cancelling a timer for each.
 *
 * <p>Thread: network.
 */
public final class LiveCalls {
    /** The minimum time between two scans. Calls that time out together are woken together, up to this much late. */
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final NetworkThread thread;
    private final List<RetryingCall> live = new ArrayList<>();
    private @Nullable Future<?> timer;
    private long timerNanos;
    private @Nullable KvException over;

    LiveCalls(NetworkThread thread) {
        this.thread = thread;
    }

    void add(RetryingCall call) {
        KvException reason = over;
        if (reason != null) {
            thread.loop().execute(() -> call.end(String.valueOf(reason.getMessage()), reason));
        }
        call.place = live.size();
        live.add(call);
    }

    void remove(RetryingCall call) {
        if (call.place < 0) {
            return;
        }
        RetryingCall last = live.remove(live.size() - 1);
        if (last != call) {
            live.set(call.place, last);
            last.place = call.place;
        }
        call.place = -1;
    }

    /** Schedules a wake-up at {@link RetryingCall#wakeNanos}. */
    void wakes(RetryingCall call) {
        if (timer == null || call.wakeNanos - timerNanos < 0) {
            setTimer(call.wakeNanos, thread.nanoTime());
        }
    }

    private void setTimer(long atNanos, long nowNanos) {
        if (timer != null) {
            timer.cancel(false);
        }
        timerNanos = atNanos;
        timer = thread.after(atNanos - nowNanos, this::wakeDue);
    }

    private void wakeDue() {
        timer = null;
        long now = thread.nanoTime();
        List<RetryingCall> due = new ArrayList<>();
        long earliest = Long.MAX_VALUE;
        for (RetryingCall call : live) {
            long left = call.wakeNanos - now;
            if (left <= 0) {
                due.add(call);
            } else {
                earliest = Math.min(earliest, left);
            }
        }
        if (earliest < Long.MAX_VALUE) {
            setTimer(now + Math.max(earliest, PAUSE_NANOS), now);
        }
        due.forEach(RetryingCall::wake);
    }

    /** Fails all current and future calls with {@code reason}. */
    public void endAll(KvException reason) {
        over = reason;
        List.copyOf(live).forEach(call -> call.end(String.valueOf(reason.getMessage()), reason));
    }
}
