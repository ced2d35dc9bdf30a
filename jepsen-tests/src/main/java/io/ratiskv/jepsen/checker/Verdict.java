package io.ratiskv.jepsen.checker;

import java.util.List;

/**
 * The result of one checker.
 *
 * @param checker the checker's name, such as {@code linearizable} or {@code strict-serializable}
 * @param result never {@code VALID} if the checker reached a limit
 * @param checked the number of calls checked
 * @param summary one line for the report: what was checked, or why the result is unknown
 * @param violations empty unless the result is {@code INVALID}
 */
public record Verdict(String checker, Result result, long checked, String summary, List<Violation> violations) {
    /** The possible results. Anything but {@code VALID} fails the run. */
    public enum Result {
        VALID,
        INVALID,
        /** A time or memory limit was reached before a decision. */
        UNKNOWN
    }

    public Verdict {
        violations = List.copyOf(violations);
    }

    /** {@code VALID} exactly if there are no violations. */
    public static Verdict of(String checker, long checked, String summary, List<Violation> violations) {
        return new Verdict(checker, violations.isEmpty() ? Result.VALID : Result.INVALID, checked, summary, violations);
    }

    /** A limit was met. */
    public static Verdict unknown(String checker, long checked, String why) {
        return new Verdict(checker, Result.UNKNOWN, checked, why, List.of());
    }

    /** Returns whether the whole history was checked and is valid. */
    public boolean valid() {
        return result == Result.VALID;
    }
}
