package io.ratiskv.server.membership;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.MembershipResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the process at a client address, without knowing its identity beforehand. Implemented by
 * {@code transport}. Futures fail with {@link NotAnswered}. Thread: any; never blocks.
 */
public interface AddressProbe {
    /** Requests the identity of the process at the address. */
    CompletableFuture<IdentifyResponse> identify(String clientAddress);

    /** Sends a request that only the leader can handle. */
    CompletableFuture<MembershipResponse> ask(String clientAddress, MembershipRequest request);

    /** The process did not respond, or refused the request. */
    final class NotAnswered extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final @Nullable String leaderAddress;

        /** @param leaderAddress the member to ask instead, if known */
        public NotAnswered(String why, @Nullable String leaderAddress) {
            super(why, null, false, false);
            this.leaderAddress = leaderAddress;
        }

        @Nullable
        String leaderAddress() {
            return leaderAddress;
        }
    }

    /** The cause of a failure if the process at the address belongs to another cluster. */
    final class WrongCluster extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
