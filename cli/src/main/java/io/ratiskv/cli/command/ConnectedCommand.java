package io.ratiskv.cli.command;

import io.ratiskv.cli.session.Session;
import io.ratiskv.client.KvClient;
import java.io.IOException;
import java.util.concurrent.Callable;

/** Base class of a command that uses one client for the selected cluster. */
abstract class ConnectedCommand implements Callable<Integer> {
    final Session session;

    ConnectedCommand(Session session) {
        this.session = session;
    }

    /**
     * Runs the command.
     *
     * @param db the client, which the caller closes
     * @return the exit code
     */
    abstract int run(KvClient db) throws IOException;

    @Override
    public final Integer call() throws IOException {
        try (KvClient db = session.connect()) {
            return run(db);
        }
    }
}
