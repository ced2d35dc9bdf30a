package io.ratiskv.client.internal.connection.session;

import io.ratiskv.protocol.WriteId;

/**
 * A session that the cluster has opened for this client.
 *
 * @param window the maximum number of responses that the cluster stores for it
 * @param unusedFrom no write of an earlier incarnation with this or a later sequence was applied, or ever will be
 */
public record Session(
        long id, long incarnation, int window, long unusedFrom, SequenceWindow sequences, StoredResponses stored) {
    /** The window of a cluster that does not announce one. */
    static final int WINDOW_DEFAULT = 256;

    // Incarnations must not share sequences. Otherwise an unapplied write of an earlier one could be mistaken for a
    // write of a later one with the same number.
    private static final int SEQUENCE_BITS = 32;

    static long firstSequence(long incarnation, long nextSequence) {
        return Math.max(nextSequence, (incarnation - 1) << SEQUENCE_BITS);
    }

    /** Which incarnation chose the sequence. */
    static long incarnationOf(long sequence) {
        return (sequence >>> SEQUENCE_BITS) + 1;
    }

    boolean hasCapacity() {
        return sequences.retained() < window;
    }

    long confirmableBelow() {
        return stored.confirmableBelow(sequences.oldest());
    }

    WriteId writeId(long sequence) {
        return WriteId.newBuilder()
                .setSessionId(id)
                .setIncarnation(incarnation)
                .setSequence(sequence)
                .setOldestUnanswered(sequences.oldest())
                .build();
    }
}
