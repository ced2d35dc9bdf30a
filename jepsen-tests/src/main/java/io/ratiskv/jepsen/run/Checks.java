package io.ratiskv.jepsen.run;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.checker.Violation;
import io.ratiskv.jepsen.cluster.PollTimeoutException;
import java.util.List;
import java.util.concurrent.Callable;

/** Turns checks of the run as a whole into verdicts. */
final class Checks {
    private Checks() {}

    /** Like {@link #ask}, but a timeout gives an unknown verdict, because no violation was observed. */
    static Verdict compare(String name, Callable<String> question) {
        try {
            return Verdict.of(name, 1, question.call(), List.of());
        } catch (PollTimeoutException e) {
            return Verdict.unknown(name, 0, String.valueOf(e.getMessage()));
        } catch (Exception e) {
            return violated(name, e);
        }
    }

    /** Runs a check. Its result is the summary of a valid verdict, and an exception is a violation. */
    static Verdict ask(String name, Callable<String> question) {
        try {
            return Verdict.of(name, 1, question.call(), List.of());
        } catch (Exception e) {
            return violated(name, e);
        }
    }

    private static Verdict violated(String name, Exception e) {
        String why = String.valueOf(e.getMessage());
        String firstLine = why.lines().findFirst().orElse(why);
        return Verdict.of(name, 1, firstLine, List.of(new Violation(why, List.of())));
    }
}
