package io.ratiskv.server.propose;

import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.consensus.RequestOrigin;

/**
 * Receives the outcome of one submitted write. Exactly one of the two outcome methods is called, exactly once.
 *
 * <p>Thread: the one that learns the outcome (apply, propose, timer or the submitter's own). Must not block.
 */
public interface WriteReply {
    /** Committed and applied: an encoded {@code Response} without request id. */
    void answered(byte[] response);

    /** Identifies the client for fair queuing. By default, that is the member itself. */
    default Object sender() {
        return WriteReply.class;
    }

    /** Whether the member has memory for a large response. */
    default boolean takesLargeResponse() {
        return true;
    }

    /** Whose write it is. */
    default RequestOrigin origin() {
        return RequestOrigin.UNKNOWN;
    }

    /** The write was not applied or its outcome is unknown, depending on the refusal's code. */
    void refused(Refusal refusal);
}
