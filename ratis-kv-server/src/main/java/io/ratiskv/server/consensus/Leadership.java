package io.ratiskv.server.consensus;

import io.ratiskv.server.command.LogPosition;
import java.util.Collection;
import java.util.Set;

/** Exposes the state of the Raft group to code outside Raft. Implemented by {@code raft}. Thread: any; never blocks. */
public interface Leadership {
    LogStatus status();

    /** Where this member's log ends. */
    LogPosition lastEntry();

    /** The group's current configuration; while it changes, both halves of the joint one. */
    Voters voters();

    /** A member and where its client endpoint listens ({@code host:port}). */
    record Peer(String memberId, String clientAddress) {}

    /**
     * The voting members.
     *
     * @param self this member
     * @param current the voters of the (new) configuration
     * @param previous the voters of the old configuration while a change is in progress, otherwise empty
     */
    record Voters(String self, Collection<Peer> current, Collection<Peer> previous) {
        /** Whether the members named are a majority of every configuration in force. */
        public boolean isMajority(Set<String> memberIds) {
            return majorityOf(current, memberIds) && (previous.isEmpty() || majorityOf(previous, memberIds));
        }

        private static boolean majorityOf(Collection<Peer> voters, Set<String> memberIds) {
            int yes = 0;
            for (Peer voter : voters) {
                yes += memberIds.contains(voter.memberId()) ? 1 : 0;
            }
            return yes > voters.size() / 2;
        }
    }
}
