package io.ratiskv.server.consensus;

/**
 * Counts the consecutive checks at which committed entries were waiting and none had been applied. Checks are counted
 * instead of seconds, because a suspended machine runs none.
 *
 * <p>Thread: {@link #check} on one; the other methods on any.
 */
public final class ApplyProgress {
    /** Ten seconds, which is several times what the largest entry takes. */
    public static final int STALLED_CHECKS = 20;

    private long lastApplied = -1;
    private volatile int checksWithoutProgress;

    /**
     * Call it twice a second.
     *
     * @param hasState false while a snapshot is being installed, which may take any time
     */
    public void check(LogStatus log, boolean hasState) {
        boolean moved = log.appliedIndex() != lastApplied;
        boolean waiting = log.commitIndex() > log.appliedIndex();
        lastApplied = log.appliedIndex();
        int before = checksWithoutProgress;
        checksWithoutProgress = moved || !waiting || !hasState ? 0 : before + 1;
    }

    public int checksWithoutProgress() {
        return checksWithoutProgress;
    }

    /** Whether clients are better served by another member. */
    public boolean isStalled() {
        return checksWithoutProgress >= STALLED_CHECKS;
    }
}
