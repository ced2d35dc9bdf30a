package io.ratiskv.server.raft;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.raft.workaround.RequesteeGuard;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Test seams for the steps of this package on which a member's guarantees depend. A test replaces one step with a
 * weaker one and must observe the violation. No setting selects them; production always uses {@link #STANDARD}.
 */
public interface RaftParts {
    /** The production steps. */
    RaftParts STANDARD = new RaftParts() {};

    /**
     * Applies an entry that the state does not contain yet, and returns one response for each command. Thread: apply.
     */
    default List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
        return state.apply(term, index, batch);
    }

    /** The live store was rebuilt from a snapshot and is not open yet. */
    default void restored(@SuppressWarnings("unused") Path store) { // used by tests that weaken this step
    }

    /** The entries of the log up to this one are about to be synced. Thread: the log's. */
    default void syncing(@SuppressWarnings("unused") long index) {} // used by tests that delay this step

    /** Refuses requests of Raft that are meant for another member, or for another incarnation of this one. */
    default RequesteeGuard requesteeGuard(RaftPeerId self) {
        return new RequesteeGuard(self);
    }

    /** The settings that Ratis is started with, after ours were found to be safe. */
    default RaftProperties settings(RaftProperties safe) {
        return safe;
    }
}
