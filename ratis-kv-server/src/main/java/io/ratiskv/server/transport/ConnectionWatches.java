package io.ratiskv.server.transport;

import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.watch.WatchLink;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Connects the watches of one connection to its writer, and tracks the open ones. Thread-safe. */
final class ConnectionWatches implements WatchLink {
    private final Connection connection;
    /** By request id. */
    private final Map<Long, WatchRequest> open = new ConcurrentHashMap<>();

    ConnectionWatches(Connection connection) {
        this.connection = connection;
    }

    int open() {
        return open.size();
    }

    void opened(long id, WatchRequest request) {
        open.put(id, request);
    }

    void ended(long id) {
        open.remove(id);
    }

    /** Returns the requests of the open watches. */
    Collection<WatchRequest> requests() {
        return open.values();
    }

    @Override
    public void flush() {
        connection.writer().flush();
    }

    @Override
    public boolean isWritable() {
        return connection.writer().isWritable();
    }

    @Override
    public void whenWritable(Runnable resume) {
        connection.writer().whenWritable(resume);
    }

    @Override
    public Caller caller() {
        return connection.caller();
    }

    @Override
    public String remote() {
        return connection.remote();
    }

    @Override
    public String clientName() {
        return connection.clientName();
    }
}
