package io.ratiskv.server.read;

import io.ratiskv.server.consensus.Leadership.Voters;
import java.time.Duration;
import java.util.Set;

/**
 * Chooses the members that a read round asks first for their term: those whose responses decided the last round in
 * which all were asked. They suffice while they are fast, and each request costs both sides several system calls. All
 * members are asked again every second, to find any that have become faster, and whenever a chosen member does not
 * confirm in time.
 *
 * <p>Thread: any.
 */
final class FastQuorum {
    /** The delay before the other members are asked too. A pause of a chosen member adds this much to one round. */
    static final Duration HEDGE_DELAY = Duration.ofMillis(10);

    static final Duration TRUST = Duration.ofSeconds(1);

    private record Known(Set<String> memberIds, long untilNanos) {}

    private volatile Known known = new Known(Set.of(), 0);

    /** Whether the chosen members suffice, so that the others need not be asked yet. */
    boolean areEnough(Voters voters, long nowNanos) {
        Known now = known;
        return now.untilNanos - nowNanos > 0 && voters.isMajority(now.memberIds);
    }

    boolean contains(String memberId) {
        return known.memberIds.contains(memberId);
    }

    /** Records the members that responded first in a round in which all were asked. */
    void found(Set<String> memberIds, long nowNanos) {
        known = new Known(Set.copyOf(memberIds), nowNanos + TRUST.toNanos());
    }
}
