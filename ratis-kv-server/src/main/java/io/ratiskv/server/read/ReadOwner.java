package io.ratiskv.server.read;

/**
 * Names the flow to which {@link FairReads} charges a task.
 *
 * @param connection the connection that has asked for it
 * @param kind a constant for tasks of similar cost, such as the type of the request
 * @param isMember whether the connection is that of another member
 */
public record ReadOwner(Object connection, Object kind, boolean isMember) {
    ReadOwner as(Object otherKind) {
        return new ReadOwner(connection, otherKind, isMember);
    }
}
