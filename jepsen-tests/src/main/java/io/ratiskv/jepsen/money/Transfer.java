package io.ratiskv.jepsen.money;

import static java.util.Objects.requireNonNull;

import java.util.Map;

/**
 * One transfer, as reported by the service that started it. It moves money from one database to the other and pays a
 * fee of one to the store.
 *
 * @param id a unique ID
 * @param amount the amount that leaves database {@code a}; negative for the opposite direction
 */
public record Transfer(String id, Protocol protocol, long amount, Report report) {
    /** The protocol that keeps the parts of a transfer consistent. */
    public enum Protocol {
        TWO_PHASE,
        TCC,
        SAGA
    }

    /** The reported outcome. */
    public enum Report {
        DONE,
        NOT_DONE,
        /** Committed, but a branch was reported as rolled back manually. That never happens in these runs. */
        DAMAGED,
        /** There was no response, or the response reported an unknown outcome. */
        UNKNOWN
    }

    /** Where money is. */
    public static final String A = "a";

    public static final String B = "b";
    public static final String STORE = "store";

    static final long FEE = 1;

    /** What each place gains if the transfer happens. */
    Map<String, Long> gains() {
        return Map.of(A, -amount, B, amount - FEE, STORE, FEE);
    }

    long gain(String place) {
        return requireNonNull(gains().get(place));
    }

    @Override
    public String toString() {
        return protocol + " " + id + " of " + amount + ", reported " + report;
    }
}
