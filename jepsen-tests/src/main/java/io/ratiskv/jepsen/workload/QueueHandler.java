package io.ratiskv.jepsen.workload;

import io.ratiskv.client.MessageHandler;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Transaction;
import io.ratiskv.jepsen.history.QueueRequest.Commit;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Handles the messages of one consumer. The client commits on its behalf, so the outcome of each commit is determined
 * at the end of the run. Thread-safe.
 */
final class QueueHandler implements MessageHandler {
    private final QueueWorkload workload;
    private final String queue;
    private final BooleanSupplier calm;
    /** By token. */
    private final Map<Long, QueueWork> working = new HashMap<>();

    private boolean closing;

    QueueHandler(QueueWorkload workload, String queue, BooleanSupplier calm) {
        this.workload = workload;
        this.queue = queue;
        this.calm = calm;
    }

    @Override
    public void handle(ReceivedMessage message, Transaction tx) throws InterruptedException {
        QueueWork work = new QueueWork(workload, workload.newSession(), queue);
        work.receive(message);
        begin(message.token(), work);
        try {
            QueueWork.Deed deed = work.next(message, calm.getAsBoolean());
            work.rest(deed, calm.getAsBoolean());
            switch (deed) {
                case RETRY -> {
                    work.fails(message.token());
                    throw new IllegalStateException(QueueWork.reason(message));
                }
                case RELEASE -> {
                    work.givesBack(message.token());
                    tx.settle(Settlement.release(message));
                }
                case DEAD -> {
                    work.declaresDead(message.token());
                    tx.settle(Settlement.dead(message, QueueWork.reason(message)));
                }
                case COMMIT, TOO_LATE, EXTEND -> {
                    Commit commit = work.done(message);
                    work.leaves(commit, "the client commits");
                    QueueCommit.write(commit, tx);
                }
            }
        } finally {
            end(message.token());
        }
    }

    private synchronized void begin(long token, QueueWork work) {
        if (closing) {
            work.givesBack(token);
        }
        working.put(token, work);
    }

    private synchronized void end(long token) {
        working.remove(token);
    }

    /** Its consumer is about to be closed: the client releases what it works on. */
    synchronized void closes() {
        closing = true;
        working.forEach((token, work) -> work.givesBack(token));
    }
}
