package io.ratiskv.cli.console;

import io.ratiskv.cli.console.http.WebResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Shares one response between identical requests from many pages. A response is cached for two seconds or for ten times
 * as long as it took to compute, whichever is longer. Open pages therefore keep the cluster busy for at most a tenth of
 * the time, regardless of their number. A failure is cached for one second.
 *
 * <p>Thread: any.
 */
final class ResponseCache {
    /** Equal to the polling interval, so that a single page always gets a fresh response. */
    private static final long GOOD_NANOS_MIN = Duration.ofSeconds(2).toNanos();

    private static final long FAILURE_NANOS = Duration.ofSeconds(1).toNanos();
    static final Duration GOOD_MAX = Duration.ofSeconds(30);
    private static final int GOOD_PER_EFFORT = 10;

    /** A larger response is shared only between the requests that are already waiting for it. */
    static final int KEPT_BYTES_MAX = 256 << 10;

    /** Requests beyond this number of distinct ones are not shared. */
    private static final int KEPT_MAX = 100;

    /** A cached response and its expiry time. It does not expire while it is pending. */
    private static final class Shared {
        private final CompletableFuture<WebResponse> answer;
        private final long askedNanos;
        private volatile long goodNanos = Long.MAX_VALUE;

        Shared(CompletableFuture<WebResponse> answer, long askedNanos) {
            this.answer = answer;
            this.askedNanos = askedNanos;
        }
    }

    private final LongSupplier nanoTime;
    private final Map<String, Shared> kept = new LinkedHashMap<>();

    ResponseCache(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** @param goodMax the maximum time to cache the response, however long it took to compute */
    CompletableFuture<WebResponse> answer(
            String question, Duration goodMax, Supplier<CompletableFuture<WebResponse>> ask) {
        long now = nanoTime.getAsLong();
        Shared asked;
        synchronized (this) {
            kept.values().removeIf(shared -> now - shared.askedNanos >= shared.goodNanos);
            Shared known = kept.get(question);
            if (known != null) {
                return known.answer;
            }
            asked = new Shared(ask.get(), now);
            if (kept.size() < KEPT_MAX) {
                kept.put(question, asked);
            }
        }
        asked.answer.whenComplete((answer, failure) -> {
            long took = nanoTime.getAsLong() - now;
            boolean isGood = failure == null && answer.status() < 400;
            asked.goodNanos = took
                    + (isGood
                            ? Math.min(goodMax.toNanos(), Math.max(GOOD_NANOS_MIN, GOOD_PER_EFFORT * took))
                            : FAILURE_NANOS);
            if (isGood && answer.body().length > KEPT_BYTES_MAX) {
                forget(question, asked);
            }
        });
        return asked.answer;
    }

    private synchronized void forget(String question, Shared asked) {
        kept.remove(question, asked);
    }

    /** Drops one response, for a page that knows it to be outdated. */
    synchronized void forget(String question) {
        kept.remove(question);
    }

    /** Clears the cache after a write, so that subsequent requests see the change. */
    synchronized void forget() {
        kept.clear();
    }
}
