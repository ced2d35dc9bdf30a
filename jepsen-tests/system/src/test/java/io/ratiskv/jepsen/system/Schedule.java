package io.ratiskv.jepsen.system;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * The order of the procedures, which depends only on the seed and the names: the prelude, and then endless rounds, each
 * with every other procedure once.
 */
final class Schedule {
    /** A procedure, and the seed of its choices. */
    record Step(String procedure, long seed) {}

    private final Random random;
    private final List<String> round;
    private final List<String> pending;
    private int untilAllOccurred;

    Schedule(long seed, List<String> prelude, List<String> round) {
        // The first numbers of Random are nearly the same for adjacent seeds.
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.round = List.copyOf(round);
        this.pending = new ArrayList<>(prelude);
        this.untilAllOccurred = prelude.size() + round.size();
    }

    /** Returns whether the run continues. The first round is completed even if the time is up. */
    boolean hasNext(boolean isTimeUp) {
        return untilAllOccurred > 0 || (!isTimeUp && !round.isEmpty());
    }

    Step next() {
        if (pending.isEmpty()) {
            pending.addAll(round);
            Collections.shuffle(pending, random);
        }
        untilAllOccurred--;
        return new Step(pending.remove(0), random.nextLong());
    }
}
