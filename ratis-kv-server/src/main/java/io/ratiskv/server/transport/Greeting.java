package io.ratiskv.server.transport;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Welcome;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.Refusal;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Handles the hello and welcome messages with which every connection starts. */
final class Greeting {
    /** Releases before 0.5 state no version. Only the names that they give their clients identify them. */
    private static final Set<String> OWN_CLIENTS = Set.of("kv-client", "kvctl", "gateway");

    private Greeting() {}

    /** Returns why this client is rejected, or null if it is accepted. */
    static @Nullable Refusal refusal(Hello hello, String clusterId) {
        int max = hello.getVersionMax();
        int min = hello.getVersionMin();
        // Unsigned on the wire.
        if (Integer.compareUnsigned(max, Protocol.VERSION_MIN) < 0
                || Integer.compareUnsigned(min, Protocol.VERSION_MAX) > 0
                || Integer.compareUnsigned(min, max) > 0) {
            return Refusal.of(
                            ErrorCode.UNSUPPORTED_VERSION,
                            "the client supports protocol versions " + Integer.toUnsignedString(min) + " to "
                                    + Integer.toUnsignedString(max) + ", this member " + Protocol.VERSION_MIN + " to "
                                    + Protocol.VERSION_MAX + ": upgrade "
                                    + (Integer.compareUnsigned(max, Protocol.VERSION_MIN) < 0
                                            ? "the client"
                                            : "the members"))
                    .field("hello.version_max")
                    .limit(Protocol.VERSION_MAX, Integer.toUnsignedLong(max));
        }
        if (!hello.getFollowsTopology() && OWN_CLIENTS.contains(hello.getClientName())) {
            return Refusal.of(
                            ErrorCode.UNSUPPORTED_VERSION,
                            "this " + hello.getClientName() + " is of release 0.4 or earlier, which does not notice a"
                                    + " restore, and can release locks that are in use: upgrade the client")
                    .field("hello.follows_topology");
        }
        String cluster = hello.getClusterId();
        if (!cluster.isEmpty() && !cluster.equals(clusterId)) {
            return Refusal.of(
                    ErrorCode.WRONG_CLUSTER,
                    "the client wants cluster '" + cluster + "', this member belongs to '" + clusterId + "'");
        }
        return null;
    }

    static Welcome.Builder welcome(Hello hello, String clusterId, MemberId self, FrontEndLimits limits) {
        boolean older = Integer.compareUnsigned(hello.getVersionMax(), Protocol.VERSION_MAX) < 0;
        return Welcome.newBuilder()
                .setVersion(older ? hello.getVersionMax() : Protocol.VERSION_MAX)
                .setClusterId(clusterId)
                .setMemberId(self.name())
                .setIncarnation(self.incarnation())
                .setFrameBytesMax(limits.request().frameBytesMax())
                .setKeyBytesMax(limits.request().keyBytesMax())
                .setTxnOperationsMax(limits.request().txnOperationsMax())
                .setInFlightMax(limits.inFlightMax())
                .setCancelsReads(true)
                .setSkipsDeletedKeys(true)
                .setAcceptsJwt(true)
                .setTunneled(hello.hasTunnelOrigin());
    }
}
