package io.ratiskv.gateway.users;

import io.ratiskv.client.KvClient;
import java.util.function.Consumer;

/** The authenticated sender of a request. Its client stays open until the caller is closed. Thread-safe. */
public interface Caller extends AutoCloseable {
    /** What has stopped being valid. */
    enum Invalid {
        TOKEN,
        /** A certificate, a JWT or anonymous access, which no call outlives. */
        OTHER
    }

    /** Returns the user's name, which is empty for an anonymous caller. */
    String user();

    /** Returns the client that acts as the user, which other calls of the user share. */
    KvClient client();

    /** Builds another client that acts as the user, with connections of its own. This may read files. */
    KvClient newClient();

    /** Runs the action, on any thread, when one of the caller's credentials has stopped being valid. */
    void onInvalid(Consumer<Invalid> action);

    @Override
    void close();
}
