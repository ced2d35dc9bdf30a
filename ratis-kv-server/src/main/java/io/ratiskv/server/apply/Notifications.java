package io.ratiskv.server.apply;

import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.mvcc.KeyChange;
import java.util.List;
import java.util.Set;

/**
 * Notifies one listener of what was written: first keys, then permissions, then deliveries to consumers.
 *
 * <p>Thread: the writer; {@link #listenWith} on any.
 */
final class Notifications {
    private final Tables tables;
    private volatile EntryListener listener = EntryListener.NONE;
    private Permissions known;

    Notifications(Tables tables) {
        this.tables = tables;
        this.known = tables.access().permissions();
    }

    void listenWith(EntryListener newListener) {
        listener = newListener;
    }

    /**
     * Whether permissions have changed that the listener does not know: it must, before it gets what comes after that.
     */
    boolean isDue() {
        return tables.access().permissions() != known;
    }

    void written(StateSummary now, List<KeyChange> changes) {
        listener.written(now, changes);
        if (isDue()) {
            known = tables.access().permissions();
            listener.accessChanged(known);
        }
        Set<Long> woken = tables.queues().takeWoken();
        if (!woken.isEmpty()) {
            listener.delivered(woken);
        }
        Set<String> offering = tables.queues().takeOffering();
        if (!offering.isEmpty()) {
            listener.deliverable(offering);
        }
    }
}
