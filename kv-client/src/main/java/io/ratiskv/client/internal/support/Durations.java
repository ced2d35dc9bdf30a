package io.ratiskv.client.internal.support;

import io.ratiskv.client.InvalidArgumentException;
import java.time.Duration;

/** Validates durations that applications pass to the client. */
public final class Durations {
    public static final Duration DEADLINE_MAX = Duration.ofHours(1);

    private Durations() {}

    /** Returns {@code deadline}, or throws {@link InvalidArgumentException} if it is out of range. */
    public static Duration checkedDeadline(Duration deadline) {
        return within("deadline", deadline, Duration.ofMillis(1), DEADLINE_MAX);
    }

    /** Returns {@code value}, or throws {@link InvalidArgumentException} for {@code field} if it is out of range. */
    public static Duration within(String field, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new InvalidArgumentException(field, "must be " + min + " to " + max + ", is " + value);
        }
        return value;
    }
}
