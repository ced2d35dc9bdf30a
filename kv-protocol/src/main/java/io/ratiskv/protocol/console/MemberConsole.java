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
    /** The longest HTTP request line: two keys of 16 KiB in base64, a prefix and the start of the next page. */
    int LINE_BYTES_MAX = 48 << 10;

    /**
     * Describes the member that serves the console.
     *
     * @param endpoints the client addresses of this member and of others in the cluster
     * @param certificates the member's certificate directory; empty if it does not use TLS
     * @param mayChange false if the console is read-only
     * @param hosts supplies the members' current host names, on any thread
     * @param trustedProxies the reverse proxies whose forwarded headers are used
     * @param addressProof returns the {@code LoginRequest.client_address_proof} for the address of a browser, on any
     *     thread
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
     * Describes the browser at the other end of a connection.
     *
     * @param isEncrypted false for a browser of an insecure cluster
     * @param user the user that its certificate names; empty if it presented no user certificate
     */
    record Browser(boolean isEncrypted, String user) {}

    /** Starts the console. No thread is started and no connection is opened until the first browser connects. */
    Running start(Member member);

    /** Serves browsers. Thread-safe. */
    interface Running extends AutoCloseable {
        /**
         * Takes over a connection, including closing it. If the pipeline already has an {@code HttpServerCodec}, the console
         * uses it and receives decoded messages; otherwise it adds one. Called on the connection's event loop.
         */
        void serve(ChannelPipeline connection, Browser browser);

        /**
         * Sets whether browsers without TLS are served, which they initially are. Disallowing it closes their open
         * connections. Does not block.
         */
        void allowPlaintext(boolean isAllowed);

        @Override
        void close();
    }
}
