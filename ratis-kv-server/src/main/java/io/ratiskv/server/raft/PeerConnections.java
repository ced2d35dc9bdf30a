package io.ratiskv.server.raft;

import io.ratiskv.server.raft.direct.Dialer;
import io.ratiskv.server.raft.workaround.RequesteeGuard;
import java.util.function.LongPredicate;
import org.apache.ratis.conf.Parameters;
import org.jspecify.annotations.Nullable;

/**
 * The connection parameters for {@link RatisTransport}, which Ratis instantiates by name.
 *
 * @param tls null if peers are not authenticated
 * @param direct whether a leader sends over direct connections instead of gRPC
 * @param dialer opens the direct connections
 * @param requestee checks that a request is addressed to this member
 * @param sendsFasterThan whether this member would replicate much faster than these bytes per second
 */
record PeerConnections(
        @Nullable RaftTls tls, boolean direct, Dialer dialer, RequesteeGuard requestee, LongPredicate sendsFasterThan) {
    private static final String PARAMETER = "ratiskv.connections";

    static PeerConnections of(Parameters parameters) {
        return parameters.getNonNull(PARAMETER, PeerConnections.class);
    }

    void putInto(Parameters parameters) {
        parameters.put(PARAMETER, this, PeerConnections.class);
    }
}
