package io.ratiskv.server.consensus;

/**
 * Records when an entry that this member proposed reached each stage, in {@link System#nanoTime}. A value of 0 means
 * not reached or unknown. The log writes each stage once, and the stages are read after the entry has settled.
 *
 * <p>Thread: any. A thread that has seen the entry settle sees all stages.
 */
public final class EntryStages {
    private volatile long durableNanos;
    private volatile long committedNanos;
    private volatile long appliedNanos;

    /** The entry is in this member's fsynced log. This is observed a few milliseconds late. */
    public void durable(long nowNanos) {
        durableNanos = nowNanos;
    }

    /** A majority has the entry and all earlier entries are applied, so it is applied next. */
    public void committed(long nowNanos) {
        committedNanos = nowNanos;
    }

    public void applied(long nowNanos) {
        appliedNanos = nowNanos;
    }

    public long durableNanos() {
        return durableNanos;
    }

    public long committedNanos() {
        return committedNanos;
    }

    public long appliedNanos() {
        return appliedNanos;
    }
}
