package io.ratiskv.server.raft.disk;

/**
 * The addresses at which other members reach a member. Host names are stored as given, and resolved for every
 * connection attempt.
 *
 * @param id the member's Raft id
 */
public record MemberAddresses(String id, String raftAddress, String clientAddress) {}
