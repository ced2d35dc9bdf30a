package io.ratiskv.jepsen.liveness;

/** The ways in which one member fails. Cuts drop packets, so that connections hang. */
public enum MemberFault {
    DEAD,
    FROZEN,
    /** Cut off from members and clients. */
    ISOLATED,
    /** Cut off from the other members, while clients reach it. */
    CUT_FROM_MEMBERS,
    /** The other members cannot connect to it; its own connections work. */
    CUT_INBOUND,
    /** It cannot connect to the other members; their connections work. */
    CUT_OUTBOUND,
    /** It receives no packets from the other members, which receive its packets. */
    RECEIVES_NOTHING,
    /** No Raft connection from or to it works. */
    CUT_RAFT_PORT,
    /** Neither members nor clients reach its client port. */
    CUT_CLIENT_PORT,
    /** It cannot reach the client ports of the other members. */
    CUT_OTHERS_CLIENT_PORTS,
    HUNG_DISK,
    SLOW_DISK,
    /** One bit changes in a closed segment of its log. This fault cannot be healed. */
    DAMAGED_LOG
}
