package io.ratiskv.client;

import java.util.List;

/**
 * The state of access control, and the identity of the calling client.
 *
 * @param required whether roles are enforced. The administration of access control always requires a role
 * @param revision the number of changes to users, roles, certificates and the enforcement mode
 * @param self the user that this client is authenticated as; empty if it is anonymous
 * @param isMember whether this client has a member's certificate, which allows every operation
 */
public record AccessStatus(
        boolean required,
        long revision,
        int users,
        int roles,
        int revokedCertificates,
        String self,
        boolean isMember,
        List<String> ownRoles) {}
