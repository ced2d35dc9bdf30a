package io.ratiskv.server.raft.workaround;

import org.apache.ratis.server.RaftServer;

/**
 * Stops the thread with which Ratis evicts older log segments from memory.
 *
 * <p>Ratis 3.3.1 waits for that thread to terminate while holding the log's lock, which the thread needs once it has
 * been woken, so they deadlock. Each new term wakes the thread, and a leader that is stopping has just transferred
 * leadership. The thread is therefore stopped before Ratis is closed.
 *
 * <p>Test: {@code StoppingMemberIT}. Can go when Ratis stops the thread before it takes the lock.
 */
public final class CacheEviction {
    /** It takes longer only while the lock's holder waits for a hanging disk. */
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
