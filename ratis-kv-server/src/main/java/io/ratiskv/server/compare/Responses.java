package io.ratiskv.server.compare;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the responses of other members. */
final class Responses {
    private static final Logger LOG = LoggerFactory.getLogger(Responses.class);

    /** Longer than the timeouts of the requests themselves. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private Responses() {}

    /** Omits the members that do not respond. They show in the time since they were last compared. */
    static <T> Map<String, T> await(Map<String, CompletableFuture<T>> asked) throws InterruptedException {
        long deadline = System.nanoTime() + WAIT_MAX.toNanos();
        Map<String, T> responses = new TreeMap<>();
        for (Map.Entry<String, CompletableFuture<T>> one : asked.entrySet()) {
            try {
                responses.put(one.getKey(), one.getValue().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("{} takes no part in this round of the comparison.", one.getKey(), e);
            }
        }
        return responses;
    }
}
