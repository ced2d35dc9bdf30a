package io.ratiskv.cli.bench.load;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A kind of operation and a load pattern. {@code put@64} is a closed loop with 64 operations in flight,
 * {@code put:5000/s} is an open loop with 5,000 operations per second, and {@code put} alone means {@code put@64}.
 */
public record Workload(Kind kind, Offer offer) {
    /** Maximum number of operations in flight or per second. */
    public static final int OFFER_MAX = 1_000_000;

    private static final int OUTSTANDING = 64;
    private static final Pattern FORM = Pattern.compile("([^@:]*)(?:@([^@:]*)|:([^@:/]*)(/s(:random)?)?)?");

    /** The load pattern: a closed loop or an open loop. */
    public sealed interface Offer {
        /** Returns the suffix that follows the workload's name. */
        String typed();
    }

    /**
     * A closed loop: a fixed number of operations is in flight, and each completion starts the next. A stalled store
     * receives less load, so this measures service and queueing time at that concurrency.
     */
    public record Closed(int outstanding) implements Offer {
        public Closed {
            within("the concurrency after '@'", outstanding);
        }

        @Override
        public String typed() {
            return "@" + outstanding;
        }
    }

    /**
     * An open loop: operations are due at a fixed rate regardless of the store, and latency counts from the due time.
     *
     * @param together the number of operations that are due at the same moment, with proportionally longer intervals. A
     *     generator that shares its CPUs with the store then wakes up once for all of them
     * @param random whether the intervals are exponentially distributed, as those of independent callers are
     */
    public record Open(int perSecond, int together, boolean random) implements Offer {
        public Open {
            within("the rate after ':'", perSecond);
            within("operations due together", together);
        }

        /** Creates an open loop without bursts. */
        public Open(int perSecond) {
            this(perSecond, 1, false);
        }

        @Override
        public String typed() {
            return ":" + perSecond + (random ? "/s:random" : "/s");
        }
    }

    /** Returns the command-line form. */
    public String typed() {
        return kind.typed() + offer.typed();
    }

    /**
     * Parses a comma-separated list.
     *
     * @throws IllegalArgumentException with a message for the user if it is invalid
     */
    public static List<Workload> parseAll(String typed) {
        return Arrays.stream(typed.split(",", -1))
                .map(String::strip)
                .map(Workload::parse)
                .toList();
    }

    /**
     * Parses one workload.
     *
     * @throws IllegalArgumentException with a message for the user if it is invalid
     */
    public static Workload parse(String typed) {
        Matcher form = FORM.matcher(typed);
        if (!form.matches()) {
            throw new IllegalArgumentException("workload '" + typed
                    + "' is not NAME, NAME@OUTSTANDING or NAME:RATE/s, such as put@64 or put:5000/s");
        }
        try {
            Kind kind = Kind.of(form.group(1))
                    .orElseThrow(() -> new IllegalArgumentException(
                            "unknown workload '" + form.group(1) + "'; expected one of " + known()));
            if (form.group(2) != null) {
                return new Workload(kind, new Closed(number(form.group(2), "the concurrency after '@'")));
            }
            if (form.group(3) != null) {
                int rate = number(form.group(3), "the rate after ':'");
                if (form.group(4) == null) {
                    throw new IllegalArgumentException(
                            "a rate must end in '/s', as in :" + rate + "/s; for operations in flight, write @" + rate);
                }
                return new Workload(kind, new Open(rate, 1, form.group(5) != null));
            }
            return new Workload(kind, new Closed(OUTSTANDING));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("workload '" + typed + "': " + wrong.getMessage(), wrong);
        }
    }

    private static String known() {
        return String.join(", ", Arrays.stream(Kind.values()).map(Kind::typed).toList());
    }

    private static int number(String typed, String what) {
        if (!typed.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException(what + " must be a number, is '" + typed + "'");
        }
        return Integer.parseInt(typed);
    }

    private static void within(String what, int value) {
        if (value < 1 || value > OFFER_MAX) {
            throw new IllegalArgumentException(what + " must be 1 to " + OFFER_MAX + ", is " + value);
        }
    }
}
