package io.ratiskv.cli.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The members of a modeled cluster, starting with the leader.
 *
 * @param syncs the fsync latency of each member
 * @param roundTripsMillis the round-trip time from the leader to each other member, in the same order
 * @param machines the machines that run the members
 */
public record Cluster(List<LogNormal> syncs, List<Double> roundTripsMillis, Machines machines) {
    /** More than any practical cluster; a larger majority would only be slower. */
    public static final int MEMBERS_MAX = 9;

    /**
     * A set of identical machines.
     *
     * @param cores CPU cores per machine
     * @param membersOnEach members per machine
     * @param clientsToo whether the clients also run on them and share their CPUs
     * @param diskReadMillis the latency of a random read from the disk
     */
    public record Machines(int cores, int membersOnEach, boolean clientsToo, double diskReadMillis) {
        /** Creates machines whose page cache holds the whole store. */
        public Machines(int cores, int membersOnEach, boolean clientsToo) {
            this(cores, membersOnEach, clientsToo, 0);
        }

        public Machines {
            if (cores < 1 || membersOnEach < 1) {
                throw new IllegalArgumentException(cores + " cores, " + membersOnEach + " members on each");
            }
        }
    }

    public Cluster {
        syncs = List.copyOf(syncs);
        roundTripsMillis = List.copyOf(roundTripsMillis);
        if (syncs.isEmpty() || syncs.size() > MEMBERS_MAX || roundTripsMillis.size() != syncs.size() - 1) {
            throw new IllegalArgumentException(syncs.size() + " disks, " + roundTripsMillis.size() + " round trips");
        }
    }

    /** Creates a cluster with identical disks and round-trip times. */
    public static Cluster of(int members, LogNormal sync, double roundTripMillis, Machines machines) {
        return new Cluster(
                Collections.nCopies(members, sync), Collections.nCopies(members - 1, roundTripMillis), machines);
    }

    public int members() {
        return syncs.size();
    }

    int majority() {
        return members() / 2 + 1;
    }

    /** From the leader to this member; 0 for itself. */
    double roundTripMillis(int member) {
        return member == 0 ? 0 : roundTripsMillis.get(member - 1);
    }

    /** Returns the time until a majority has responded to a request that needs no disk. */
    double majorityRoundTripMillis() {
        List<Double> sorted = new ArrayList<>(roundTripsMillis);
        Collections.sort(sorted);
        return members() == 1 ? 0 : sorted.get(majority() - 2);
    }

    /** Members on the leader's machine, itself included. */
    int besideLeader() {
        return Math.min(machines.membersOnEach(), members());
    }
}
