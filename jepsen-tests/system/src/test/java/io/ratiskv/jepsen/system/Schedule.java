package io.ratiskv.jepsen.system;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * The order of the procedures, which depends only on the seed and the names: the prelude, and then endless rounds, each
 * with every other procedure once. The first round begins with the seed's <em>share</em> of the procedures. The shares
 * of the seeds 1 to 5, 6 to 10 and so on add up to a round, so these runs cover it on a machine of any speed.
 */
final class Schedule {
    private static final int SHARES = 5;

    /** A procedure, and the seed of its choices. */
    record Step(String procedure, long seed) {}

    private final Random random;
    private final List<String> round;
    private final List<String> pending;
    private int untilShareEnds;
    private int untilRoundEnds;

    Schedule(long seed, List<String> prelude, List<String> round) {
        this.random = generator(seed);
        this.round = List.copyOf(round);
        this.pending = new ArrayList<>(prelude);
        List<String> rest = shuffled(round, generator(Math.floorDiv(seed - 1, SHARES)));
        int number = Math.floorMod(seed - 1, SHARES);
        List<String> share = rest.subList(number * round.size() / SHARES, (number + 1) * round.size() / SHARES);
        pending.addAll(share);
        this.untilShareEnds = pending.size();
        share.clear();
        pending.addAll(shuffled(rest, random));
        this.untilRoundEnds = pending.size();
    }

    /** Returns whether the prelude and the seed's share have been taken. */
    boolean isShareComplete() {
        return untilShareEnds <= 0;
    }

    /** Returns whether every procedure has been taken. */
    boolean isRoundComplete() {
        return untilRoundEnds <= 0;
    }

    Step next() {
        if (pending.isEmpty()) {
            pending.addAll(shuffled(round, random));
        }
        untilShareEnds--;
        untilRoundEnds--;
        return new Step(pending.remove(0), random.nextLong());
    }

    /** The first numbers of a plain {@code Random} are nearly the same for adjacent seeds. */
    private static Random generator(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    private static List<String> shuffled(List<String> names, Random random) {
        List<String> copy = new ArrayList<>(names);
        Collections.shuffle(copy, random);
        return copy;
    }
}
