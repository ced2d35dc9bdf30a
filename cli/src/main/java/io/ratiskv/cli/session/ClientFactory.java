package io.ratiskv.cli.session;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.protocol.units.Units;
import java.time.Duration;

/** Creates the clients that commands use. Tests substitute an in-memory store. */
@FunctionalInterface
public interface ClientFactory {
    /**
     * Maximum connect timeout. A busy member can take seconds to respond, while a stopped one refuses the connection
     * immediately.
     */
    Duration GREETING_TIME_MAX = Duration.ofSeconds(10);

    /** Creates real clients. */
    ClientFactory OVER_NETWORK = new OverNetwork();

    KvClient connect(Access access);

    /** Creates a client that allows a large number of calls in flight. */
    default KvClient connectBusy(Access access, int inFlightMax) {
        return connect(access);
    }

    /** Creates a client that keeps pages small even where large values follow many small ones. */
    default KvClient connectForPages(Access access) {
        return connect(access);
    }

    /** Connects over the network. */
    final class OverNetwork implements ClientFactory {
        /** Above the largest request that a member can be configured to accept, so any one value fits. */
        private static final long PAGE_BYTES_MAX = 8L << 20;

        /** The longest deadline that the client accepts. */
        private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

        private OverNetwork() {}

        @Override
        public KvClient connect(Access access) {
            return builder(access).build();
        }

        @Override
        public KvClient connectBusy(Access access, int inFlightMax) {
            return builder(access).inFlightMax(inFlightMax).build();
        }

        @Override
        public KvClient connectForPages(Access access) {
            return builder(access).rangeBytesMax(PAGE_BYTES_MAX).build();
        }

        private static KvClientBuilder builder(Access access) {
            Duration timeout = access.timeout();
            if (timeout.isZero() || timeout.compareTo(TIMEOUT_MAX) > 0) {
                throw new UsageException("--timeout must be 1ms to 1h, is " + Units.exactDuration(timeout));
            }
            var builder = KvClient.builder()
                    .endpoints(access.endpoints())
                    .deadline(timeout)
                    .name("kvctl");
            builder.connectTimeout(timeout.compareTo(GREETING_TIME_MAX) < 0 ? timeout : GREETING_TIME_MAX);
            access.clusterId().ifPresent(builder::clusterId);
            access.certificates().ifPresent(builder::certificates);
            access.login().ifPresent(login -> builder.login(login.user(), login.password()));
            access.tokenFile().ifPresent(builder::tokenFile);
            return builder;
        }
    }
}
