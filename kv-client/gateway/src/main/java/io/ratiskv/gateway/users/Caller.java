package io.ratiskv.gateway.users;

import io.ratiskv.client.KvClient;

/** The authenticated sender of a request. Its client stays open until the caller is closed. Thread-safe. */
public interface Caller extends AutoCloseable {
    /** Returns the user's name, which is empty for an anonymous caller. */
    String user();

    /** Returns the client that acts as the user, which is shared by all the user's calls. */
    KvClient client();

    /** Builds another client that acts as the user, with connections of its own. This may read files. */
    KvClient newClient();

    @Override
    void close();
}
