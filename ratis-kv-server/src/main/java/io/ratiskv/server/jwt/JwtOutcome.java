package io.ratiskv.server.jwt;

/** The outcome of checking a token. Its name appears in the audit log and in metrics. */
public enum JwtOutcome {
    OK("is valid"),
    WITHOUT_TLS("is accepted only over TLS"),
    TOO_LARGE("is larger than 16 KiB"),
    MALFORMED("is not a JWT with the claims iss, sub and exp"),
    ALGORITHM("is not signed with RSA or ECDSA"),
    TYPE("has a type or a critical header that is not for logins"),
    ISSUER("has an issuer that is not configured: its claim iss must equal an entry of security.jwt.issuers,"
            + " including a trailing slash, or be the API server's with security.jwt.kubernetes"),
    UNKNOWN_KEY("is not signed with a usable key that its issuer publishes"),
    SIGNATURE("has an invalid signature"),
    AUDIENCE("is for another audience: request one for the members' security.jwt.audience, or, if it cannot"
            + " have one, add its client_id to security.jwt.client-ids"),
    EXPIRED("has expired"),
    NOT_YET_VALID("is not valid yet: compare the clocks of its issuer and of the member"),
    UNBOUND("is not bound to a user: run 'kvctl user add-subject'"),
    DISABLED("belongs to a disabled user"),
    OTHER_USER("belongs to another user than this connection"),
    NOT_RENEWED("has expired without a renewal"),
    NO_KEY("cannot be checked until this member has fetched its key; the member's log reports failed fetches"),
    NOT_READY("cannot be checked now, because this member is starting, busy or without a leader");

    final String text;

    JwtOutcome(String text) {
        this.text = text;
    }

    /** Returns whether the token was neither accepted nor refused, so that the client should retry. */
    public boolean isTransient() {
        return this == NO_KEY || this == NOT_READY;
    }
}
