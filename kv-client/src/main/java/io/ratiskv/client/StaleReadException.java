package io.ratiskv.client;

import java.time.Duration;
import java.util.List;

/** Thrown when no member can prove that its state is as recent as a bounded-staleness read requires. */
public final class StaleReadException extends UnavailableException {
    private static final long serialVersionUID = 1;

    private final Duration age;

    public StaleReadException(String message, Duration age, List<Tried> tried) {
        super(message, tried, null);
        this.age = age;
    }

    /** Returns the staleness of the member that was tried last. */
    public Duration age() {
        return age;
    }
}
