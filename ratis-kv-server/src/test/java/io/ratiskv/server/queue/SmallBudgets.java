package io.ratiskv.server.queue;

/** Lowers the per-entry bounds, so that a few messages exceed them. */
public final class SmallBudgets {
    private SmallBudgets() {}

    public static void set(QueueTable queues, int messages) {
        queues.budget.handedOutMax = messages;
        queues.budget.takenBackMax = messages;
    }

    public static void setReceived(QueueTable queues, int messages) {
        queues.messages.receivedMax = messages;
    }
}
