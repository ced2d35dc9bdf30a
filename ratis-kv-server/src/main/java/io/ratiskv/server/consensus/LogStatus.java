package io.ratiskv.server.consensus;

import org.jspecify.annotations.Nullable;

/**
 * This member's view of its Raft group at one moment.
 *
 * @param leaderReady whether this member is the leader and has applied an entry of its own term; only then may it
 *     assign timestamps or serve reads
 * @param leaderId the leader, if known
 * @param leaderClientAddress the leader's {@code host:port} for clients, if known
 */
public record LogStatus(
        Role role,
        long term,
        boolean leaderReady,
        @Nullable String leaderId,
        @Nullable String leaderClientAddress,
        long commitIndex,
        long appliedIndex) {

    /** Raft's roles, and the time before a member has one. */
    public enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER,
        STARTING
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }
}
