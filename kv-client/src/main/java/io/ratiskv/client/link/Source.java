package io.ratiskv.client.link;

import io.ratiskv.client.ReceivedMessage;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The source queue of a route. Calls block, and fail with the client's exceptions. */
interface Source {
    /** The messages that wait to be carried, how many of them consumers hold, and the age of the oldest other one. */
    record Backlog(long messages, long held, Duration age) {}

    /** A consumer of the queue. */
    interface Intake {
        /** Returns the next messages, at most one of each group; none if there is none after a short wait. */
        List<ReceivedMessage> take();

        /** Acknowledges all of the messages, or throws. */
        void acknowledge(List<ReceivedMessage> messages);

        /** Lets a message and its group wait, without counting a failure. */
        void postpone(ReceivedMessage message);

        /** Releases the messages that have not been taken, and receives no more. */
        void stopTaking();

        /** Releases all unsettled messages, without counting a failure. */
        void close();
    }

    ClusterIdentity identity();

    Backlog backlog();

    /** Returns those of the messages that are in the queue. */
    Set<MessageRef> queued(Set<MessageRef> messages);

    /** Returns those of the messages that can be delivered again: they are in the queue, or are its dead letters. */
    Set<MessageRef> deliverable(Set<MessageRef> messages);

    Intake open();
}
