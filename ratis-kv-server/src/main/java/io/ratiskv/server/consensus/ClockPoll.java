package io.ratiskv.server.consensus;

import io.ratiskv.server.command.ClockOffset;
import io.ratiskv.server.consensus.Leadership.Voters;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/**
 * Collects the wall clocks of the voters once, and bounds their offset from log time so that no minority of wrong clocks
 * can shift the result. Thread: any.
 */
final class ClockPoll {
    /** A majority that agrees this well decides without waiting for the other voters. */
    private static final long AGREEMENT_MILLIS = 500;

    private record Bounds(long min, long max) {}

    private final Voters voters;
    private final Map<String, Bounds> answers = new TreeMap<>();
    private final CompletableFuture<ClockOffset> result = new CompletableFuture<>();
    private int pending;
    private volatile boolean isHurried;

    /** @param asked the number of calls of {@link #answered} and {@link #failed} that will follow */
    ClockPoll(Voters voters, int asked) {
        this.voters = voters;
        this.pending = asked;
    }

    /** Fails if no majority answers. */
    CompletableFuture<ClockOffset> result() {
        return result;
    }

    /** Records a wall clock that was read between two log times. All three are rounded down to milliseconds. */
    void answered(String member, long wallMillis, long askedMillis, long answeredMillis) {
        synchronized (this) {
            answers.put(member, new Bounds(wallMillis - answeredMillis - 1, wallMillis - askedMillis + 1));
        }
        decide(1);
    }

    void failed() {
        decide(1);
    }

    /** Lets a majority decide from now on, even if its clocks disagree. */
    void hurry() {
        isHurried = true;
        decide(0);
    }

    private void decide(int settled) {
        boolean isLast;
        OptionalLong negatedMin;
        OptionalLong max;
        synchronized (this) {
            pending -= settled;
            isLast = pending == 0;
            negatedMin = leastOfMajority(bounds -> -bounds.min());
            max = leastOfMajority(Bounds::max);
        }
        if (max.isPresent()
                && (isLast || isHurried || max.getAsLong() + negatedMin.orElseThrow() <= AGREEMENT_MILLIS)) {
            result.complete(ClockOffset.newBuilder()
                    .setMinMs(-negatedMin.orElseThrow())
                    .setMaxMs(max.getAsLong())
                    .build());
        } else if (isLast) {
            result.completeExceptionally(new NotAppendedException(
                    NotAppendedException.Reason.UNAVAILABLE, "no majority of the members has reported its clock"));
        }
    }

    /** The least number that the values of a majority do not exceed. */
    private OptionalLong leastOfMajority(ToLongFunction<Bounds> value) {
        Set<String> members = new HashSet<>();
        for (Map.Entry<String, Bounds> answer : answers.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(value)))
                .toList()) {
            members.add(answer.getKey());
            if (voters.isMajority(members)) {
                return OptionalLong.of(value.applyAsLong(answer.getValue()));
            }
        }
        return OptionalLong.empty();
    }
}
