package io.ratiskv.jepsen.matrix;

import java.util.List;

/**
 * The result of running one mutant, or its plan without the sabotage.
 *
 * @param mutant the mutant whose plan was run
 * @param sabotaged whether the mechanism was disabled
 * @param seed the seed of the last run
 * @param seconds the duration of all runs, each from the first member's start to the last verdict
 * @param active the seconds for which workloads and faults were active in the last run
 * @param caught the expected checkers that reported a violation in the last run
 * @param others the other checkers that reported one
 * @param undecided the checkers that reached no verdict in the last run
 * @param violation the first violation as text, or empty
 * @param calls the number of calls recorded in the last run
 * @param faults the kinds of the faults in the last run
 * @param skipped the faults that are unavailable on this machine, with the reasons
 */
record Trial(
        Mutant mutant,
        boolean sabotaged,
        long seed,
        double seconds,
        double active,
        List<String> caught,
        List<String> others,
        List<String> undecided,
        String violation,
        long calls,
        List<String> faults,
        List<String> skipped) {
    Trial {
        caught = List.copyOf(caught);
        others = List.copyOf(others);
        undecided = List.copyOf(undecided);
        faults = List.copyOf(faults);
        skipped = List.copyOf(skipped);
    }

    /**
     * Returns whether an expected checker caught the mutant or, without sabotage, whether every check was valid.
     */
    boolean isAsExpected() {
        return sabotaged ? !caught.isEmpty() : calls > 0 && caught.isEmpty() && others.isEmpty() && undecided.isEmpty();
    }
}
