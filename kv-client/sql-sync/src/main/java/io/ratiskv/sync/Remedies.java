package io.ratiskv.sync;

import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.client.QueueNotFoundException;

/** Adds the operator's remedy to the store's reason for rejecting a row. */
final class Remedies {
    private Remedies() {}

    static String explain(KvException rejection) {
        String reason = String.valueOf(rejection.getMessage());
        if (rejection instanceof QueueNotFoundException) {
            return reason + "; create it with 'kvctl queue define'";
        }
        if (rejection instanceof QueueFullException) {
            return reason + "; consume its messages, or raise its limit with 'kvctl queue define'";
        }
        if (rejection instanceof PermissionDeniedException) {
            return reason + "; grant the permission with 'kvctl role grant'";
        }
        return reason;
    }
}
