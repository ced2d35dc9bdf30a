package io.ratiskv.protocol.console;

import io.netty.channel.ChannelPipeline;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The web console, found on a member's class path by {@link java.util.ServiceLoader}. */
public interface MemberConsole {
    /**
     * The member that serves it.
     *
     * @param endpoints where clients reach it, and others of the cluster
     * @param certificates directory of its own; empty: it has no TLS
     * @param mayChange else the console is read-only
     * @param hosts that members are called by now, on any thread
     * @param trustedProxies the reverse proxies whose forwarded headers are used
     * @param addressProof returns the {@code LoginRequest.client_address_proof} for the address of a browser, on any thread
     */
    record Member(
            String cluster,
            String name,
            List<String> endpoints,
            Optional<Path> certificates,
            boolean mayChange,
            Supplier<Set<String>> hosts,
            List<AddressRange> trustedProxies,
            UnaryOperator<String> addressProof) {
        /** A member that trusts no proxy and proves no address. */
        public Member(
                String cluster,
                String name,
                List<String> endpoints,
                Optional<Path> certificates,
                boolean mayChange,
                Supplier<Set<String>> hosts) {
            this(cluster, name, endpoints, certificates, mayChange, hosts, List.of(), address -> "");
        }
    }

    /**
     * Who is at the other end of a connection.
     *
     * @param isEncrypted else it is a browser of an insecure cluster
     * @param user whom its certificate names; empty: it has shown none of a user
     */
    record Browser(boolean isEncrypted, String user) {}

    /** Starts no thread, and connects to nobody, before the first browser is there. */
    Running start(Member member);

    /** Serves browsers. Thread-safe. */
    interface Running extends AutoCloseable {
        /** Takes over a connection: whatever it receives from now on is the console's, its end included. Called on its thread. */
        void serve(ChannelPipeline connection, Browser browser);

        /**
         * Whether browsers without TLS are served from now on; at first they are. If not, the connections of those that are there are
         * closed. Does not wait.
         */
        void allowPlaintext(boolean isAllowed);

        @Override
        void close();
    }
}
