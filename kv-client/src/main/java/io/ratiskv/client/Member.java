package io.ratiskv.client;

/**
 * A member as listed in the cluster's configuration.
 *
 * @param raftAddress the address that other members connect to
 * @param clientAddress the address that clients connect to; empty if unknown
 * @param incarnation changes whenever the member starts with an empty disk; empty if unknown
 */
public record Member(String id, String raftAddress, String clientAddress, String incarnation) {
    /** Creates a member with an unknown incarnation. */
    public Member(String id, String raftAddress, String clientAddress) {
        this(id, raftAddress, clientAddress, "");
    }
}
