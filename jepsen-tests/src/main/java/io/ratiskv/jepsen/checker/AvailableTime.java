package io.ratiskv.jepsen.checker;

import java.time.Duration;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * Measures how long a cluster was available, from the times of its responses. The store's own clock does not advance
 * while there is no ready leader or the leader is paused, so the time between two responses counts only up to
 * {@link #STEP_MAX}.
 */
public final class AvailableTime {
    /** A leader ignores longer gaps in its own clock. */
    public static final Duration STEP_MAX = Duration.ofMillis(200);

    private final long[] answers;

    /** @param answers the time of each response, in any order */
    AvailableTime(LongStream answers) {
        this.answers = answers.sorted().toArray();
    }

    /** Returns the available time between two moments, in nanoseconds. */
    long between(long from, long to) {
        int at = Arrays.binarySearch(answers, from);
        long counted = 0;
        long last = from;
        for (int i = at < 0 ? -at - 1 : at; i < answers.length && answers[i] < to; i++) {
            counted += Math.min(answers[i] - last, STEP_MAX.toNanos());
            last = answers[i];
        }
        return counted + Math.max(0, Math.min(to - last, STEP_MAX.toNanos()));
    }
}
