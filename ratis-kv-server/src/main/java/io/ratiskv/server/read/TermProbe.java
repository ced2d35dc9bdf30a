package io.ratiskv.server.read;

import io.ratiskv.server.consensus.Leadership;
import java.util.concurrent.CompletableFuture;

/**
 * Queries other members about their Raft state, outside Raft. {@code transport} implements it over member connections.
 * Requests are sent immediately and never queue for long behind user traffic. The future fails if the member cannot
 * respond.
 */
public interface TermProbe {
    /** Returns the peer's term, as read after this call started. Fails if the peer is not running its division. */
    CompletableFuture<Long> termOf(Leadership.Peer peer);

    /** Asks the leader for an index that covers every write acknowledged before the follower read its {@code term}. */
    CompletableFuture<Long> readIndexFrom(Leadership.Peer leader, String follower, long term);
}
