package io.ratiskv.server.transport;

import io.ratiskv.protocol.HashRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.SnapshotResponse;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.read.ReadOwner;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The operations that the endpoint needs from the member in addition to reads and writes. The composition root provides
 * the implementation.
 *
 * <p>Called on a network thread, so it must not block. A failed future is reported as UNAVAILABLE if its cause is a
 * {@link io.ratiskv.server.consensus.NotAppendedException}, and otherwise as INTERNAL.
 */
public interface MemberAdmin {
    CompletableFuture<StatusResponse> status(ReadOwner owner);

    /** At least those fields of {@link #status} that a leader polls. */
    default CompletableFuture<StatusResponse> briefStatus(ReadOwner owner) {
        return status(owner);
    }

    /** Like {@link #status}, and also with the metrics and the failed readiness checks. */
    CompletableFuture<StatusResponse> figures(ReadOwner owner);

    CompletableFuture<HashResponse> hash(HashRequest request, ReadOwner owner);

    /** Returns the permission check. */
    AccessCheck access();

    /** Returns this member's identity and the members of its group. */
    CompletableFuture<IdentifyResponse> identify(ReadOwner owner);

    /** Takes a snapshot of this member now. */
    CompletableFuture<SnapshotResponse> snapshot();

    /**
     * Returns this member's current term, without caching; empty unless its Raft division is running. The read barriers
     * of other members rely on this.
     */
    OptionalLong runningTerm();

    /** Where this member's log ends, and whether it reaches the leader. */
    FailoverState failoverState();
}
