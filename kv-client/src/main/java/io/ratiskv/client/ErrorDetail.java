package io.ratiskv.client;

/**
 * Distinguishes failures that have the same exception type, so that a program need not read their messages.
 *
 * @param subject what the kind names, with numbers in decimal; otherwise empty
 */
public record ErrorDetail(Kind kind, Bytes subject) {
    public static final ErrorDetail NONE = of(Kind.NONE, "");

    public static ErrorDetail of(Kind kind, String subject) {
        return new ErrorDetail(kind, Bytes.of(subject));
    }

    /** What has failed. Later releases may add constants. */
    public enum Kind {
        NONE,
        /** The lease with this id does not exist. */
        MISSING_LEASE,
        /** The delivery with this token is settled or revoked. */
        GONE_DELIVERY,
        /** No lock has issued this fencing token. */
        UNISSUED_FENCE,
        /** No lock is held with this fencing token. */
        RELEASED_FENCE,
        /** The queue has received this message id before. */
        KNOWN_MESSAGE_ID,
        /** No binding of the topic matches this routing key. */
        UNMATCHED_ROUTING_KEY,
        /** The queue's own limit of bytes is reached, and not that of its messages or its dead-letter queue. */
        QUEUE_BYTES,
        /** The user may not read this key. */
        READ_DENIED,
        /** The user may not write this key. */
        WRITE_DENIED,
        /** The user may not send to this queue or topic. */
        SEND_DENIED,
        /** The client's signed token is missing or refused. The subject is {@code supplier} if that has failed. */
        LOGIN_TOKEN,
        /** A member refuses the client's certificate after the TLS handshake, for example because it was revoked. */
        CLIENT_CERTIFICATE,
        /** The client refuses the member's certificate. The subject explains why, for human readers. */
        MEMBER_CERTIFICATE,
        /** The host is unknown, or all connections to it have failed before the client's timeout. */
        NOT_LISTENING,
        /** The request needs a newer log format. */
        LOG_FORMAT,
        /** The client's password is missing or refused, or its certificate is refused in the TLS handshake. */
        LOGIN
    }
}
