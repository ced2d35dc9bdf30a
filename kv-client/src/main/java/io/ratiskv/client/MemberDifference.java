package io.ratiskv.client;

import java.util.List;

/**
 * A difference that the members have found by comparing their logs, state hashes or stored rows.
 *
 * @param outvoted the members that differ from a majority; empty if no majority agrees
 * @param description what differs and between which members, as a message for the operator
 */
public record MemberDifference(List<String> outvoted, String description) {
    /** Copies the list. */
    public MemberDifference {
        outvoted = List.copyOf(outvoted);
    }
}
