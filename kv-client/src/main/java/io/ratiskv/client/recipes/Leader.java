package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;

/**
 * The current leader of an election.
 *
 * @param proposal the value that it campaigned with
 * @param token its fencing token
 */
public record Leader(Bytes proposal, long token) {
    /** Returns the proposal decoded as UTF-8. */
    public String proposalText() {
        return proposal.utf8();
    }
}
