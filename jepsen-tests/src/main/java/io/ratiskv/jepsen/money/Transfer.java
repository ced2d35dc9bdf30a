package io.ratiskv.jepsen.money;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One transfer, as reported by the service that started it. It moves money from its first place to its last one, and
 * pays a fee of one to the store and to each place in between.
 *
 * @param id a unique ID
 * @param places at least two schemas with accounts
 * @param amount the amount that leaves the first place; negative for the opposite direction
 */
public record Transfer(String id, Protocol protocol, List<String> places, long amount, Report report) {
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

    /** The services. If each has a place of its own, that place has the service's name. */
    public static final String A = "a";

    public static final String B = "b";
    static final List<String> SERVICES = List.of(A, B);

    /** The places that both services use. */
    static final String POSTGRESQL = "postgresql";

    static final String MYSQL = "mysql";
    static final String MARIADB = "mariadb";
    static final List<String> XA_PLACES = List.of(MYSQL, MARIADB);

    /** The place of the fees. */
    public static final String STORE = "store";

    static final long FEE = 1;

    public Transfer {
        places = List.copyOf(places);
    }

    /** What each place gains if the transfer happens. */
    Map<String, Long> gains() {
        Map<String, Long> gains = new HashMap<>(Map.of(STORE, FEE));
        places.forEach(place -> gains.put(place, FEE));
        gains.put(places.get(0), -amount);
        gains.put(places.get(places.size() - 1), amount - FEE * (places.size() - 1));
        return gains;
    }

    long gain(String place) {
        return requireNonNull(gains().get(place));
    }

    @Override
    public String toString() {
        return protocol + " " + id + " of " + amount + " over " + places + ", reported " + report;
    }
}
