package io.ratiskv.server.access;

import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.RoleGrants;
import java.util.List;

/** A named set of grants that users can have. Immutable. */
record Role(RoleGrants message) {
    String name() {
        return message.getRole();
    }

    List<Grant> grants() {
        return message.getGrantsList();
    }

    boolean administers() {
        return grants().stream().anyMatch(grant -> grant.getVerb() == Grant.Verb.ADMIN);
    }
}
