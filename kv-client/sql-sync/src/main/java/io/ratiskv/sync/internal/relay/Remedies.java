package io.ratiskv.sync.internal.relay;

import io.ratiskv.client.KvException;
import io.ratiskv.client.NoBindingException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.client.QueueNotFoundException;

/** The operator's remedies for a relay that cannot continue. */
public final class Remedies {
    /** How an outbox or capture continues in a database that the store does not know. */
    public static final String TAKE_OVER =
            "run 'kvctl sync resume' with --send, but not during a restore: an outbox then sends"
                    + " every row of its table, which duplicates the messages that were sent before";

    private Remedies() {}

    static String explain(KvException rejection) {
        String reason = String.valueOf(rejection.getMessage());
        if (rejection instanceof QueueNotFoundException) {
            return reason + "; create it with 'kvctl queue define'";
        }
        if (rejection instanceof NoBindingException) {
            return reason + "; 'kvctl topic bind' binds a queue";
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
