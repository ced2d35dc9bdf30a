package io.ratiskv.client.internal.connection.transport;

import io.ratiskv.client.simulation.SimulatedThread;

/** Creates connections without a socket, for the tests of other packages. */
public final class PendingConnections {
    private PendingConnections() {}

    /** Returns a direct connection that has made this much progress. */
    public static Connection direct(Endpoint endpoint, Connection.Progress progress, Connection.Observer observer) {
        Connection direct = new Connection(endpoint, null, observer, new SimulatedThread(1));
        direct.progressed(progress);
        return direct;
    }
}
