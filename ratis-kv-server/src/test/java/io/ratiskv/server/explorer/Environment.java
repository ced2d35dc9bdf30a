package io.ratiskv.server.explorer;

import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the members of one round share: the sources of faults, and the records of what happened.
 *
 * @param raftIds of all its members; unlike their names, these differ from those of other rounds
 */
record Environment(
        Network network,
        Disks disks,
        Threads threads,
        Invariants invariants,
        Schedule schedule,
        Counts counts,
        Set<String> raftIds) {

    static Environment of(Random random, Counts counts) {
        return new Environment(
                new Network(new Random(random.nextLong()), counts),
                new Disks(new Random(random.nextLong()), counts),
                new Threads(new Random(random.nextLong()), counts),
                new Invariants(),
                new Schedule(),
                counts,
                ConcurrentHashMap.newKeySet());
    }

    /** Ends all faults. */
    void heal() {
        network.heal();
        disks.heal();
        threads.heal();
    }
}
