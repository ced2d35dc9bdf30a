package io.ratiskv.client.internal.connection.session;

import java.util.Collection;
import java.util.TreeSet;

/**
 * Tracks the sequences of a session whose responses the members must still store. A sequence is open from its
 * allocation until its response is received or no longer wanted. The members may discard everything below the oldest
 * open sequence.
 *
 * <p>Thread: network.
 */
final class SequenceWindow {
    /**
     * A sequence that ends in these bits belongs to no write, but to confirmations. All of them therefore store one
     * response together, which a successor can tell from those of writes.
     */
    private static final long CONFIRMATION_BITS = (1L << 30) - 1;

    private final TreeSet<Long> open;
    // Completed sequences above the oldest open one, which the members still store.
    private final TreeSet<Long> answered = new TreeSet<>();
    private long next;

    /**
     * @param first the first sequence to allocate
     * @param open older sequences that must not be discarded
     */
    SequenceWindow(long first, Collection<Long> open) {
        this.next = first;
        this.open = new TreeSet<>(open);
    }

    static boolean isOfConfirmations(long sequence) {
        return (sequence & CONFIRMATION_BITS) == CONFIRMATION_BITS;
    }

    /** Returns the sequence for a confirmation, which is above all allocated ones. */
    long ofConfirmations() {
        return next | CONFIRMATION_BITS;
    }

    long allocate() {
        next += isOfConfirmations(next) ? 1 : 0;
        long sequence = next++;
        open.add(sequence);
        return sequence;
    }

    /**
     * Closes a sequence whose response has arrived or is not wanted. Unknown sequences and repeated calls are ignored.
     */
    void answered(long sequence) {
        if (open.remove(sequence)) {
            answered.add(sequence);
            answered.headSet(oldest()).clear();
        }
    }

    boolean isOpen(long sequence) {
        return open.contains(sequence);
    }

    /** Returns the sequence below which the members may discard everything. */
    long oldest() {
        return open.isEmpty() ? next : open.first();
    }

    /** Returns whether later responses can be confirmed only once this sequence is closed. */
    boolean blocksLater(long sequence) {
        return sequence == oldest() && !answered.isEmpty();
    }

    /** Returns how many responses the members may be storing once all open sequences are applied. */
    int retained() {
        return open.size() + answered.size();
    }

    /** First sequence not yet allocated. */
    long next() {
        return next;
    }
}
