package io.ratiskv.protocol.tls;

/**
 * The kind of certificates that a certificate authority (CA) signs. No CA signs both, so that a user can never
 * impersonate a member.
 */
public enum Authority {
    /** Those of members; {@code ca.crt}. */
    MEMBERS,
    /** Those of users; {@code clients-ca.crt}. */
    USERS
}
