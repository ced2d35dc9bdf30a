package io.ratiskv.jepsen.load;

import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Event;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import java.time.Duration;
import java.util.BitSet;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Checks the events of puts whose values come from {@link #value}, and records their delays. Revisions must increase
 * and each number must arrive once. Numbers may arrive out of order, because concurrent puts may be reordered.
 *
 * <p>Thread-safe.
 */
public final class NumberedEvents implements WatchListener {
    private final Histogram delayNanos = new Histogram(3);
    private final BitSet seen = new BitSet();
    private long revision;
    private long distinct;
    private @Nullable String firstProblem;

    /** Returns the value for a put that is sent now. */
    public static String value(long number, int paddingBytes) {
        return System.nanoTime() + ":" + number + ":" + "x".repeat(paddingBytes);
    }

    @Override
    public synchronized void told(WatchItem item) {
        if (item instanceof WatchItem.Changes changes) {
            changes.events().forEach(this::check);
        } else if (item instanceof WatchItem.Reset) {
            problem("was reset");
        }
    }

    private void check(Event event) {
        String[] fields = event.keyValue().valueText().split(":", 3);
        delayNanos.recordValue(System.nanoTime() - Long.parseLong(fields[0]));
        int number = Integer.parseInt(fields[1]);
        if (seen.get(number)) {
            problem("received number " + number + " twice");
        } else {
            seen.set(number);
            distinct++;
        }
        if (event.revision() <= revision) {
            problem("received revision " + event.revision() + " after " + revision);
        }
        revision = event.revision();
    }

    @Override
    public synchronized void ended(Optional<Throwable> reason) {
        reason.ifPresent(failure -> problem("ended with " + failure));
    }

    private void problem(String description) {
        if (firstProblem == null) {
            firstProblem = description;
        }
    }

    /** Waits for the events of this many puts. Fails if an event was repeated or out of order, or the watch ended. */
    public void awaitCount(long count, Duration timeout) {
        await(count + " events")
                .atMost(timeout)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> hasReceived(count));
    }

    private synchronized boolean hasReceived(long count) {
        if (firstProblem != null) {
            throw new AssertionError("the watch " + firstProblem);
        }
        return distinct >= count;
    }

    /** Returns the delays from put to event since the last call. */
    public synchronized Histogram takeDelays() {
        Histogram taken = delayNanos.copy();
        delayNanos.reset();
        return taken;
    }
}
