package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.internal.support.SharedValues;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the calls of one client with a short timeout in that client while they would only time out in a
 * {@link WaitQueue}. There, each costs three writes and blocks the later ones until it has left, so hundreds of them
 * would leave the lock idle. {@link QueuePlaces} has the rule.
 */
final class ShortAttempts {
    /** By client and prefix. Has the queues with a call in progress. */
    private static final SharedValues<List<Object>, QueuePlaces> IN_USE = new SharedValues<>();

    private ShortAttempts() {}

    static Optional<Waiter> run(
            WaitQueue queue, Bytes value, Deadline deadline, InterruptibleCalls.Attempt<Optional<Waiter>> attempt)
            throws InterruptedException {
        List<Object> id = List.of(queue.db(), queue.prefix());
        QueuePlaces places = IN_USE.acquire(id, QueuePlaces::new);
        CountDownLatch place = places.request();
        QueuePlaces.Outcome outcome = QueuePlaces.Outcome.FAILED;
        try {
            while (!place.await(deadline.slice().toNanos(), TimeUnit.NANOSECONDS)) {
                long exceptions = places.exceptions();
                // Only the store can tell that the call must fail.
                if (QueueMirror.wouldBlock(queue, value)) {
                    return Optional.empty();
                }
                places.makeException(exceptions);
            }
            Optional<Waiter> result = attempt.run();
            outcome = result.isPresent() ? QueuePlaces.Outcome.ACQUIRED : QueuePlaces.Outcome.TIMED_OUT;
            return result;
        } finally {
            places.leave(place, outcome);
            IN_USE.release(id);
        }
    }
}
