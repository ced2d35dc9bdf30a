package io.ratiskv.server.queue;

/** Signals that a queue operation was refused and changed nothing. The outcome is the same on every member. */
public final class QueueRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why. */
    public enum Reason {
        QUEUE_NOT_FOUND,
        QUEUE_FULL,
        /** The message matches no binding of its topic, and must not be discarded. */
        NO_BINDING,
        /** Not deleted, since there are messages in it. */
        QUEUE_NOT_EMPTY,
        /** The id that the sender gave the message is known: it was sent before. */
        DUPLICATE_MESSAGE,
        /** The token is not the newest of its message: that was taken back, or is settled. */
        DELIVERY_GONE,
        /** The queue or its dead-letter queue exists, and would not end when the definition says. */
        OTHER_LEASE,
        /** The command makes too many copies of messages. */
        TOO_LARGE,
        /** Queues, consumers or known message ids: {@link #limit}. */
        TOO_MANY
    }

    /** The property of a message or delivery that has caused the refusal. */
    public enum Detail {
        NONE,
        TOKEN,
        MESSAGE_ID,
        ROUTING_KEY,
        BYTES
    }

    private final Reason reason;
    private final String subject;
    private final long limit;
    private Detail detail = Detail.NONE;
    private String value = "";

    QueueRefusedException(Reason reason, String subject, long limit, String message) {
        super(message, null, false, false);
        this.reason = reason;
        this.subject = subject;
        this.limit = limit;
    }

    static QueueRefusedException notFound(String queue) {
        return new QueueRefusedException(Reason.QUEUE_NOT_FOUND, queue, 0, "queue " + queue + " does not exist");
    }

    /** Refuses a definition whose lease is not that of this existing queue. */
    public static QueueRefusedException otherLease(QueueSettings existing) {
        String has = existing.lease() == 0 ? "without a lease" : "and ends with lease " + existing.lease();
        return new QueueRefusedException(
                Reason.OTHER_LEASE,
                "queue.define.lease",
                0,
                "queue " + existing.name() + " exists " + has + ": use another name, or delete it first");
    }

    static QueueRefusedException deliveryGone(long token) {
        return new QueueRefusedException(
                        Reason.DELIVERY_GONE, "", 0, "delivery " + token + " was taken back, or is settled")
                .about(Detail.TOKEN, Long.toString(token));
    }

    static QueueRefusedException tooMany(String what, long limit) {
        return new QueueRefusedException(
                Reason.TOO_MANY, what, limit, "there are too many " + what + ": at most " + limit);
    }

    public Reason reason() {
        return reason;
    }

    /** The queue or topic that it is about, or what there are too many of; empty for a delivery. */
    public String subject() {
        return subject;
    }

    /** The bound that was hit; 0 if none was. */
    public long limit() {
        return limit;
    }

    QueueRefusedException about(Detail detail, String value) {
        this.detail = detail;
        this.value = value;
        return this;
    }

    public Detail detail() {
        return detail;
    }

    /** The token, message id or routing key; otherwise empty. */
    public String value() {
        return value;
    }
}
