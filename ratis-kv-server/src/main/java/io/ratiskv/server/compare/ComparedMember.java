package io.ratiskv.server.compare;

import io.ratiskv.protocol.ComparisonRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import java.util.concurrent.CompletableFuture;

/** What the comparison needs from its member. The composition root provides the implementation. Thread: any. */
public interface ComparedMember {
    Leadership leadership();

    /** @throws io.ratiskv.server.consensus.NotAppendedException while there is none */
    ReplicatedState state();

    /** The term of an entry in this member's log; 0 if it is not there. May block briefly. */
    long termInLog(long index);

    /** Asks another member; fails if it does not respond in time. */
    CompletableFuture<HashResponse> ask(Peer peer, ComparisonRequest request);

    /** Fails if the member with this Raft id does not become the leader in time. */
    CompletableFuture<Void> transferLeadership(String to);
}
