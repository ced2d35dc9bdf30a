package io.ratiskv.client.internal.kv;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.local.ManyReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads several ranges at one revision, in rounds. A round is one request with many ranges, of which the member serves
 * as many as fit. If it serves only one, for example a large one, later rounds are concurrent requests with one
 * range each, until the member combines again. An instance serves one call.
 */
public final class BatchRead {
    static final int REQUEST_RANGES_MAX = 4_096;
    private static final int REQUEST_KEY_BYTES_MAX = 256 * 1024;
    private static final int CONCURRENT_REQUESTS_MAX = 32;

    private final Cluster cluster;
    private final List<Range> ranges;
    private final int required;
    private final long endNanos;
    private final List<RangeResult> results = new ArrayList<>();
    private CallOptions options;
    private boolean combines;
    private boolean wasTooLarge;
    private boolean wasCompacted;

    /** @param optional follow the wanted ranges in the result, as far as that takes no additional request */
    public BatchRead(Cluster cluster, CallOptions options, List<Range> wanted, List<Range> optional) {
        ManyReads.requireOneSnapshot(wanted);
        this.cluster = cluster;
        this.options = options;
        this.ranges = new ArrayList<>(wanted);
        ranges.addAll(optional);
        this.required = wanted.size();
        this.combines = ranges.size() > 1;
        this.endNanos = System.nanoTime() + options.deadline().toNanos();
    }

    public List<RangeResult> await() {
        while (results.size() < required) {
            collect(send());
        }
        return List.copyOf(results);
    }

    /** Returns a future that completes on the executor of callbacks. */
    public CompletableFuture<List<RangeResult>> start() {
        CompletableFuture<List<RangeResult>> all = new CompletableFuture<>();
        proceed(List.of(), all);
        return all;
    }

    private void proceed(List<Call<List<RangeResult>>> ended, CompletableFuture<List<RangeResult>> all) {
        try {
            collect(ended);
            if (results.size() >= required) {
                all.complete(List.copyOf(results));
            } else if (!all.isDone()) {
                List<Call<List<RangeResult>>> round = send();
                CompletableFuture.allOf(round.toArray(new CompletableFuture<?>[0]))
                        .handleAsync(
                                (none, failure) -> {
                                    proceed(round, all);
                                    return true;
                                },
                                cluster.callbacks());
            }
        } catch (RuntimeException e) {
            all.completeExceptionally(e);
        }
    }

    private List<Call<List<RangeResult>>> send() {
        int next = results.size();
        if (next > 0 || wasCompacted) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0) {
                throw new UnavailableException(
                        "the deadline has passed after " + next + " of " + required + " reads", List.of(), null);
            }
            options = options.withDeadline(Duration.ofNanos(leftNanos));
        }
        List<Call<List<RangeResult>>> round = new ArrayList<>();
        round.add(cluster.ranges(request(next, combines ? REQUEST_RANGES_MAX : 1), options));
        if (!combines && next > 0) {
            int end = Math.min(required, next + CONCURRENT_REQUESTS_MAX);
            for (int i = next + 1; i < end && cluster.hasSpareCapacity(); i++) {
                // The last request finds out whether the cause was only a large result.
                boolean triesTwo = i == end - 1 && end < required && !wasTooLarge;
                Call<List<RangeResult>> call = cluster.ranges(request(i, triesTwo ? 2 : 1), options.waiting(false));
                if (call.isCompletedExceptionally()) {
                    break; // The client has no room for it. The next round begins with this range.
                }
                round.add(call);
            }
        }
        return round;
    }

    private List<Range> request(int first, int rangesMax) {
        List<Range> request = new ArrayList<>();
        request.add(ManyReads.following(results, ranges.get(first)));
        long bytes = 0;
        for (int i = first + 1; i < ranges.size() && request.size() < rangesMax; i++) {
            bytes += ManyReads.keyBytes(ranges.get(i));
            if (bytes > REQUEST_KEY_BYTES_MAX) {
                break;
            }
            request.add(ranges.get(i));
        }
        return request;
    }

    private void collect(List<Call<List<RangeResult>>> round) {
        try {
            for (Call<List<RangeResult>> call : round) {
                List<RangeResult> served = BlockingCalls.await(call);
                if (results.isEmpty()) {
                    options = options.withHistoryChanges(call.historyChanges());
                }
                results.addAll(served);
                combines = served.size() > 1;
            }
        } catch (CompactedException e) {
            if (results.isEmpty() || ranges.get(0).revision() != 0) {
                throw e;
            }
            // The caller has not chosen the revision, so a newer one serves as well.
            results.clear();
            wasCompacted = true;
        } catch (TooLargeException e) {
            if (wasTooLarge || ranges.size() == 1) {
                throw e;
            }
            // The limits apply to each range, not to their combination.
            combines = false;
            wasTooLarge = true;
            options = options.withDeadline(Duration.ofNanos(Math.max(1, endNanos - System.nanoTime())));
        } finally {
            for (Call<?> call : round) {
                if (!call.isDone()) {
                    call.giveUp();
                }
            }
        }
    }
}
