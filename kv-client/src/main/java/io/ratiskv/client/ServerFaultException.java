package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a member reports an internal error or sends an invalid response. Check the member's log.
 *
 * <p>It is also thrown when the cluster has lost revisions that this client has seen, as after a start from old copies
 * of its disks. The write whose response reveals that has the outcome {@link Outcome#APPLIED}. All later calls and
 * watches of the client fail too, until the cluster is restored from a backup.
 */
public final class ServerFaultException extends KvException {
    private static final long serialVersionUID = 1;

    public ServerFaultException(String message, Outcome outcome, @Nullable RequestId requestId) {
        super(message, outcome, false, requestId, null);
    }
}
