package io.ratiskv.client;

import java.util.Objects;

/**
 * A change to the cluster's membership. Every change is idempotent: it succeeds if the cluster is already in the
 * requested state.
 *
 * @param kind the kind of change
 * @param member the affected member; {@link Kind#REMOVE} and {@link Kind#MOVE_LEADER} use only its name
 */
public record MembershipChange(Kind kind, Member member) {
    /** The kinds of membership change. */
    public enum Kind {
        /** Adds a member. Its process must be running at the given addresses, with an empty disk. */
        ADD,
        /** Removes a member, whether or not it is running. It may be the leader. Cancels its pending addition. */
        REMOVE,
        /** Replaces the member of this name with the process at the given addresses, which must have an empty disk. */
        REPLACE,
        /** Transfers leadership to this member. */
        MOVE_LEADER
    }

    public MembershipChange {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(member, "member");
    }

    /**
     * Returns a change that adds a member.
     *
     * @param raftAddress the {@code host:port} that other members connect to; a host name is resolved for every
     *     connection
     * @param clientAddress the {@code host:port} that clients connect to
     */
    public static MembershipChange add(String name, String raftAddress, String clientAddress) {
        return new MembershipChange(Kind.ADD, new Member(name, raftAddress, clientAddress));
    }

    /** Returns a change that removes a member. */
    public static MembershipChange remove(String name) {
        return new MembershipChange(Kind.REMOVE, new Member(name, "", ""));
    }

    /** Returns a change that replaces a member. See {@link #add} for the addresses. */
    public static MembershipChange replace(String name, String raftAddress, String clientAddress) {
        return new MembershipChange(Kind.REPLACE, new Member(name, raftAddress, clientAddress));
    }

    /** Returns a change that transfers leadership to this member, which gets up to a minute to catch up first. */
    public static MembershipChange moveLeader(String name) {
        return new MembershipChange(Kind.MOVE_LEADER, new Member(name, "", ""));
    }
}
