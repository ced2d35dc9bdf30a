package io.ratiskv.server.failover;

import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Makes an idle leader append an entry when a follower lacks entries and is not receiving them.
 *
 * <p>Ratis 3.3.1 remembers the match index of a follower. A follower that returns without its log rejects heartbeats as
 * inconsistent, but only a rejected entry makes the leader go back to what the follower really has
 * ({@code LogAppenderBase.getNextIndexForInconsistency}; RATIS-2523). Without a write, the follower would stay empty
 * forever.
 *
 * <p>Thread: {@link #check} runs on {@code timer}; responses are handled on the network threads.
 */
public final class LaggingMembers {
    /** The commit of the newest entry is sent with the next entry or heartbeat, so this much lag is normal. */
    private static final long USUAL_LAG = 1;

    private final Leadership leadership;
    private final Function<Peer, CompletableFuture<Long>> appliedIndexOf;
    private final Runnable idleCommit;
    // The applied index of each voter at the last poll.
    private final Map<String, Long> lastApplied = new ConcurrentHashMap<>();

    /**
     * @param appliedIndexOf polls a member; fails if it does not respond
     * @param idleCommit makes the leader append an empty entry once it is idle
     */
    public LaggingMembers(
            Leadership leadership, Function<Peer, CompletableFuture<Long>> appliedIndexOf, Runnable idleCommit) {
        this.leadership = leadership;
        this.appliedIndexOf = appliedIndexOf;
        this.idleCommit = idleCommit;
    }

    /**
     * If this member is the leader, polls the others and requests an entry if one lags and has not advanced since the
     * last poll.
     */
    public void check() {
        LogStatus status = leadership.status();
        if (!status.leaderReady()) {
            lastApplied.clear();
            return;
        }
        Voters voters = leadership.voters();
        for (Peer peer : voters.current()) {
            if (!peer.memberId().equals(voters.self())) {
                appliedIndexOf
                        .apply(peer)
                        .thenAccept(applied -> compare(peer.memberId(), applied, status.commitIndex()));
            }
        }
    }

    private void compare(String memberId, long applied, long commitIndex) {
        Long before = lastApplied.put(memberId, applied);
        boolean stuck = before != null && before == applied;
        if (stuck && applied < commitIndex - USUAL_LAG) {
            idleCommit.run();
        }
    }
}
