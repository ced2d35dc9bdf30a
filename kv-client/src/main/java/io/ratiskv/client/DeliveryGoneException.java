package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a delivery is already settled, or the cluster has revoked it because its consumer was unresponsive or too
 * slow. Nothing was changed, including any writes in the same commit. Another consumer may hold the message now.
 */
public final class DeliveryGoneException extends RejectedException {
    private static final long serialVersionUID = 1;

    public DeliveryGoneException(String message, @Nullable RequestId requestId) {
        super(message, false, requestId);
    }
}
