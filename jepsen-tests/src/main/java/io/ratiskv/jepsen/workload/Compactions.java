package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KvException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Occasionally compacts history to just below the last acknowledged revision. Compactions are not recorded, because
 * they change only which reads succeed, not their results. Reads near the compaction revision encounter them, and their
 * results are checked.
 *
 * <p>Thread-safe.
 */
final class Compactions {
    private final long everyNanos;
    private final int keptMax;
    private final AtomicLong oldest = new AtomicLong();
    private final AtomicLong next;

    /** @param keptMax how many revisions before the newest are left, at most, by chance */
    Compactions(Duration every, int keptMax) {
        this.everyNanos = every.toNanos();
        this.keptMax = keptMax;
        this.next = new AtomicLong(System.nanoTime() + everyNanos);
    }

    /** Revision up to which history may be gone; 0 if it is all there. */
    long oldest() {
        return oldest.get();
    }

    /** @param newest a revision that was acknowledged */
    void compactIfDue(RecordedWorkload<?, ?>.Session session, long newest) {
        long due = next.get();
        long to = newest - session.random().nextInt(keptMax);
        if (System.nanoTime() - due < 0
                || to <= oldest.get() + 1
                || !next.compareAndSet(due, System.nanoTime() + everyNanos)) {
            return;
        }
        try {
            long done = session.client().admin().compact(to).compactRevision();
            oldest.accumulateAndGet(done, Math::max);
        } catch (KvException e) {
            // Whether or not it succeeded, the next compaction goes further. Reads of compacted revisions are rejected.
            oldest.accumulateAndGet(to, Math::max);
        }
    }
}
