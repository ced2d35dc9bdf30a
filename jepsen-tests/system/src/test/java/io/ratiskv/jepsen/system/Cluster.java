package io.ratiskv.jepsen.system;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** What an application knows of its secured cluster. The answers change as the cluster is operated. */
interface Cluster {
    /** Returns the release that the members and {@link #kvctl} run. */
    Release release();

    /** Returns the {@code cluster.id}, which a restore changes. */
    String id();

    /** Returns the client addresses of the current members, separated by commas. */
    String endpoints();

    /** Returns {@code kvctl} with the current endpoints and the administrator's certificate. */
    Kvctl kvctl();

    /**
     * Adds a user with a role of the same name. The credential procedures then include that user.
     *
     * @param grants each as the words after {@code kvctl role grant ROLE}, such as {@code read-write orders/ --prefix}
     * @return the user's certificate directory, whose files are replaced by renewals
     */
    Path addUser(String name, List<String> grants);

    /** Lets a user log in with signed tokens, and returns the file in which they are renewed. Needs log format 8. */
    Path addTokenLogin(String user);

    /** Returns the gateway's HTTPS address, which never changes. */
    URI gateway();
}
