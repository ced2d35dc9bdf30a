package io.ratiskv.server.runtime;

import io.ratiskv.server.KvServer;
import java.util.concurrent.ThreadFactory;

/** Creates the named threads that {@link KvServer} owns. */
public final class Threads {
    private Threads() {}

    /** Returns a factory for named daemon threads, which never keep the process alive. */
    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
