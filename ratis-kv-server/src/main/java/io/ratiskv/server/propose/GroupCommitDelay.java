package io.ratiskv.server.propose;

import java.time.Duration;

/**
 * Decides how many writes the next entry waits for when none is in flight, and for how long. Sequential writers that
 * received their responses together send their next writes together. Without a delay, the first of these writes would
 * get an entry of its own and the others would wait for that entry's full round trip; once split, the writers would
 * alternate in two groups indefinitely. The next entry therefore waits for as many writes as the last one completed. A
 * single writer's next write satisfies that, and is proposed immediately.
 *
 * <p>Not all callers write again; event-driven ones do not. The delay is therefore an adaptive fraction of the last
 * entry's latency: all of it while callers return, and down to one sixteenth while they do not.
 *
 * <p>Thread: any.
 */
final class GroupCommitDelay {
    /** The initial delay is the last entry's latency divided by this. */
    static final int PART_AT_FIRST = 4;

    static final int PART_LEAST = 16;

    private final long maxNanos;
    private int part = PART_AT_FIRST;
    private int awaited;
    private long untilNanos;
    private boolean learnt = true;

    /** @param max longest that writes are kept waiting for others; zero = never */
    GroupCommitDelay(Duration max) {
        this.maxNanos = max.toNanos();
    }

    /**
     * Records that an entry's writes have completed, and returns how long to wait for their callers' next writes.
     *
     * @param writes the number of writes in the entry
     * @param waiting the number of writes already waiting, which do not count as returning callers
     */
    synchronized Duration answered(int writes, int waiting, long tookNanos, long nowNanos) {
        long delay = writes < 2 ? 0 : Math.min(maxNanos, tookNanos / part);
        awaited = delay > 0 ? waiting + writes : 0;
        untilNanos = nowNanos + delay;
        learnt = delay == 0;
        return Duration.ofNanos(delay);
    }

    /** Whether the waiting writes, which could be proposed now, should keep waiting for others. */
    synchronized boolean keepsWaiting(int waiting, long nowNanos) {
        boolean all = waiting >= awaited;
        if (!all && nowNanos - untilNanos < 0) {
            return true;
        }
        learn(all || waiting >= awaited - awaited / 4);
        return false;
    }

    private void learn(boolean cameBack) {
        if (!learnt) {
            learnt = true;
            part = cameBack ? Math.max(1, part / 2) : Math.min(PART_LEAST, part * 2);
        }
    }
}
