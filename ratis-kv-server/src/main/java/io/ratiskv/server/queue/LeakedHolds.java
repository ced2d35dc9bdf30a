package io.ratiskv.server.queue;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Groups that are held although no dead letter accounts for it. Exists only to replay log format 4.
 *
 * <p>In that format a dead letter that returns to its queue through a cycle of dead-letter queues and dies there again
 * holds its group a second time, and only one of the holds is ever released. Builds that end at format 4 have the
 * second hold in memory only. This build stores it, in rows that those builds do not read, so that it computes what
 * they compute and also survives a restart. The first entry of format 5 releases all such holds.
 */
final class LeakedHolds {
    /** @param queue its number */
    record LeakedHold(long queue, String group) {}

    private final QueueDirectory queues;
    private final QueueRows rows;
    private final Set<LeakedHold> holds = new LinkedHashSet<>();

    LeakedHolds(QueueDirectory queues, QueueRows rows) {
        this.queues = queues;
        this.rows = rows;
    }

    /** Holds the group permanently. Repeating this changes nothing. */
    void add(MessageQueue queue, String group) {
        LeakedHold hold = new LeakedHold(queue.id.number(), group);
        restore(hold);
        rows.added(hold);
    }

    void restore(LeakedHold hold) {
        // An older build may have deleted the queue and left the row.
        MessageQueue queue = queues.find(hold.queue());
        if (holds.add(hold) && queue != null) {
            queue.holdForDead(hold.group());
        }
    }

    /** Drops the holds of a deleted queue. */
    void forget(MessageQueue queue) {
        holds.stream().filter(hold -> hold.queue() == queue.id.number()).forEach(rows::gone);
        holds.removeIf(hold -> hold.queue() == queue.id.number());
    }

    /**
     * Does not mark the queues as changed, which would add to the state hash: a member that was restarted on an older
     * build has lost its holds, and is equal to the others again after this call.
     */
    void releaseAll() {
        for (LeakedHold hold : holds) {
            MessageQueue queue = queues.find(hold.queue());
            if (queue != null) {
                queue.releaseFromDead(hold.group());
                queues.updateBacklog(queue);
            }
            rows.gone(hold);
        }
        holds.clear();
    }
}
