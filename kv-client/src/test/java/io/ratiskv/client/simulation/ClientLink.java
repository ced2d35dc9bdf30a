package io.ratiskv.client.simulation;

import io.ratiskv.protocol.Response;

/** A {@link SimulatedMember}'s end of a connection. */
interface ClientLink {
    /** Sends a frame, and runs {@code handled} when the client has read it. */
    void respond(Response response, Runnable handled);

    /** Discards the data in transit, and closes the connection from the member's side. */
    void reset();

    boolean isOpen();
}
