package io.ratiskv.client;

import java.util.List;

/**
 * The progress of a membership change.
 *
 * @param done whether the change is complete
 * @param what a human-readable description of the current step or state
 * @param reached the position of a member that is catching up; 0 if there is none
 * @param goal the position that it must reach
 * @param inBytes whether the positions are bytes of a snapshot, as opposed to log entries
 * @param members the cluster's current configuration
 */
public record MembershipProgress(
        boolean done, String what, long reached, long goal, boolean inBytes, List<Member> members) {
    public MembershipProgress {
        members = List.copyOf(members);
    }
}
