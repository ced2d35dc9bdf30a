package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when a member reports an internal error or sends an invalid response. Check the member's log. */
public final class ServerFaultException extends KvException {
    private static final long serialVersionUID = 1;

    public ServerFaultException(String message, Outcome outcome, @Nullable RequestId requestId) {
        super(message, outcome, false, requestId, null);
    }
}
