package io.ratiskv.server.raft.workaround;

import io.ratiskv.server.runtime.AlarmClock;
import java.util.Arrays;

/**
 * Detects that the leader's own disk delays the cluster.
 *
 * <p>Ratis 3.3.0 commits nothing that is not on the leader's disk, even if the others are a majority without it: one
 * slow disk then delays every write, if it is the leader's.
 *
 * <p>Sampled while entries are in flight, every {@link AlarmClock#PACE}. The disk is late if it lacks what a majority
 * of the others had one sample ago, in time if it has what they have now, and neither if it only lacks what is new to
 * them. So a disk as slow as theirs is not late, nor one that is less than two samples slower.
 *
 * <p>Tests: {@code LeaderDiskTest}, {@code SlowDiskIT}. Can go when Ratis counts a majority without the leader.
 *
 * <p>Thread: {@code timer}.
 */
public final class LeaderDisk {
    /**
     * The number of late samples, less those in time, at which the disk counts as slow: two seconds of only late ones.
     */
    static final int LATE_MAX = 400;

    /** One sample in time offsets this many late ones. */
    private static final int IN_TIME_COUNTS = 2;

    /** A disk hangs if it is late at the same entry in this many checks, which takes up to two seconds. */
    static final int HUNG_CHECKS = 4;

    private long lastFlushed = -1;
    private int checksWithoutSync;
    private long othersHad = -1;
    private int lateWrites;

    /**
     * @param flushed last entry on this member's disk
     * @param others last entry on that of each other member, as far as is known; empty if this one does not lead
     * @param voters the number of voters, which excludes a new member that is catching up
     */
    public void sample(long flushed, long[] others, int voters) {
        long othersHave = majorityWithoutLeader(others, voters);
        if (flushed < othersHad) {
            lateWrites = Math.min(lateWrites + 1, LATE_MAX);
        } else if (flushed >= othersHave) {
            lateWrites = Math.max(0, lateWrites - IN_TIME_COUNTS);
        }
        othersHad = othersHave;
        if (flushed != lastFlushed) {
            lastFlushed = flushed;
            checksWithoutSync = 0;
        }
    }

    /** This member does not lead: what was seen before means nothing for the next time. */
    public void forget() {
        lateWrites = 0;
        othersHad = -1;
        checksWithoutSync = 0;
    }

    /** Called twice a second. Unlike {@link #holdsUp}, it takes no longer on a busy machine, which skips samples. */
    public boolean hangs() {
        checksWithoutSync = lastFlushed < othersHad ? checksWithoutSync + 1 : 0;
        return checksWithoutSync >= HUNG_CHECKS;
    }

    /** Whether the others would be faster without this disk. If so, the measurement restarts. */
    public boolean holdsUp() {
        if (lateWrites < LATE_MAX) {
            return false;
        }
        lateWrites = 0;
        return true;
    }

    /** Last entry that would be committed if the leader did not count; -1 if the others are no majority. */
    private static long majorityWithoutLeader(long[] others, int voters) {
        int majority = voters / 2 + 1;
        if (Math.min(others.length, voters - 1) < majority) {
            return -1;
        }
        long[] sorted = others.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length - majority];
    }
}
