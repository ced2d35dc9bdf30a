package io.ratiskv.server.raft.workaround;

import org.apache.ratis.server.RaftServer;

/**
 * The thread by which Ratis drops older segments of the log from memory.
 *
 * <p>Ratis 3.3.0 waits for its end while it holds the log's lock, which that thread needs once it has been woken up: a deadlock.
 * Each new term wakes it up, and a leader that stops has just handed over. So it is ended before Ratis is closed.
 *
 * <p>Test: {@code StoppingMemberIT}. Can go when Ratis ends it before it takes the lock.
 */
public final class CacheEviction {
    /** It takes longer only while somebody has the lock who waits for a disk that hangs. */
    private static final long END_MILLIS_MAX = 1_000;

    private CacheEviction() {}

    /** To be called just before the division is closed: nothing is evicted afterwards. */
    public static void end(RaftServer.Division division) throws InterruptedException {
        Thread evicting = new RaftThreads(division).threads().get(division.getMemberId() + "-cacheEviction-AwaitToRun");
        if (evicting != null) {
            evicting.interrupt();
            evicting.join(END_MILLIS_MAX);
        }
    }
}
