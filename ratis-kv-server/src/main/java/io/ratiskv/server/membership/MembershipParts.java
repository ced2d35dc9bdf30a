package io.ratiskv.server.membership;

import io.ratiskv.server.consensus.MemberId;
import java.util.Optional;

/**
 * Test seams for the mechanisms on which the membership guarantees depend. A test replaces one mechanism with a weaker
 * one and must observe the violation. No setting selects them; production always uses {@link #STANDARD}.
 */
public interface MembershipParts {
    /** The production mechanisms. */
    MembershipParts STANDARD = new MembershipParts() {};

    /** Creates the identity of a member that starts on an empty disk. */
    default MemberId newIncarnation(String name) {
        return MemberId.drawn(name);
    }

    /** Polls the other members once during a first start. An empty result means that another round is needed. */
    default Optional<Formation.Decision> round(Formation formation) {
        return formation.round();
    }

    /** The group to which membership changes are applied. */
    default Group group(Group ofRaft) {
        return ofRaft;
    }
}
