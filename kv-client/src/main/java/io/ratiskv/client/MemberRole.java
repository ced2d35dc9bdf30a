package io.ratiskv.client;

/** The current Raft role of a member. */
public enum MemberRole {
    FOLLOWER,
    CANDIDATE,
    LEADER,
    /** The member has not joined the Raft group yet, or Raft is not running on it. */
    STARTING
}
