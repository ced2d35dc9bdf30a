package io.ratiskv.client.internal.cluster;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Unrouted;

/**
 * A requested change to a queue.
 *
 * @param queue the queue; only its name is used, except when it is defined
 * @param topic the topic to bind or unbind
 * @param pattern the pattern of the binding; empty for none
 * @param firstId the first affected message; 0 for all
 * @param lastId the last affected message; 0 for all
 */
public record QueueChange(Kind kind, QueueSpec queue, String topic, String pattern, long firstId, long lastId) {
    /** Concerns all queues, so its name is not used. */
    public static final QueueChange ACCEPT_RESTORE = of(Kind.ACCEPT_RESTORE, "all");

    /** The kinds of change. */
    public enum Kind {
        DEFINE,
        /** Defines it unless it exists. */
        DECLARE,
        PAUSE,
        RESUME,
        /** Deletes a batch of the messages that no consumer holds. */
        PURGE,
        /** Moves a batch of dead letters back to their original queues. */
        REDRIVE,
        DELETE,
        /** Deletes a batch of messages, and the queue once it is empty. */
        DELETE_WITH_MESSAGES,
        /** This and the next also delete the dead-letter queue. */
        DELETE_BOTH,
        DELETE_BOTH_WITH_MESSAGES,
        BIND,
        UNBIND,
        /** This and the next two define a topic. */
        REPORT_UNROUTED,
        DISCARD_UNROUTED,
        REFUSE_UNROUTED,
        ACCEPT_RESTORE
    }

    /** Creates a change without a pattern. Release 0.2 has this constructor. */
    public QueueChange(Kind kind, QueueSpec queue, String topic, long firstId, long lastId) {
        this(kind, queue, topic, "", firstId, lastId);
    }

    public static QueueChange define(QueueSpec queue) {
        return new QueueChange(Kind.DEFINE, queue, "", "", 0, 0);
    }

    /** Concerns no queue. */
    public static QueueChange defineTopic(String topic, Unrouted unrouted) {
        Kind kind = switch (unrouted) {
            case REPORT -> Kind.REPORT_UNROUTED;
            case DISCARD -> Kind.DISCARD_UNROUTED;
            case REFUSE -> Kind.REFUSE_UNROUTED;
        };
        return of(kind, topic, topic);
    }

    public static QueueChange declare(QueueSpec queue) {
        return new QueueChange(Kind.DECLARE, queue, "", "", 0, 0);
    }

    public static QueueChange of(Kind kind, String queue) {
        return new QueueChange(kind, QueueSpec.of(queue), "", "", 0, 0);
    }

    public static QueueChange of(Kind kind, String topic, String queue) {
        return new QueueChange(kind, QueueSpec.of(queue), topic, "", 0, 0);
    }

    public QueueChange pattern(String newPattern) {
        return new QueueChange(kind, queue, topic, newPattern, firstId, lastId);
    }

    /** Restricts the change to one message. */
    public QueueChange message(long id) {
        if (id < 1) {
            // To members, 0 means every message.
            throw new InvalidArgumentException("id", "must be at least 1, is " + id);
        }
        return new QueueChange(kind, queue, topic, pattern, id, id);
    }

    /** Returns the remainder of the change, from this message id on. */
    public QueueChange from(long nextId) {
        return new QueueChange(kind, queue, topic, pattern, nextId, lastId);
    }
}
