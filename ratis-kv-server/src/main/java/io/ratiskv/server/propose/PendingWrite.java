package io.ratiskv.server.propose;

import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Renewals;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SortOrder;
import io.ratiskv.protocol.SortTarget;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.consensus.RequestOrigin;
import io.ratiskv.server.work.EntryWork;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A submitted write, until it completes. The first outcome wins; later ones are ignored. */
final class PendingWrite {
    private static final Logger LOG = LoggerFactory.getLogger(PendingWrite.class);
    // A command inside a batch: tag and length.
    private static final int COMMAND_OVERHEAD_BYTES = 8;

    /** The fixed cost of a command or operation, expressed as the number of bytes that cost the same. */
    static final long OPERATION_COST = 1_024;

    /** A transaction that scans a range counts as this many more operations. {@link DrainRate} corrects the guess. */
    private static final int SCAN_OPERATIONS = 24;

    /** More than this cannot fit into an entry's budget, whatever the state is. */
    static final int OPERATIONS_MAX = (int) (EntryWork.BUDGET / EntryWork.ROW_CHANGED);

    final Object client;
    final boolean renews;
    /** Estimates the work of replicating and applying it. */
    final long cost;

    /** Its operations, with each copy of a message as one. Counting stops soon after {@link #OPERATIONS_MAX}. */
    final int operations;

    /** Its place in the order of arrival. */
    long sequence;

    /** How often entries have deferred it. It keeps its reservation meanwhile. */
    int deferrals;

    /** Whether it was deferred, and may need as much work as the write that used up that entry's share. */
    boolean isSuspect;

    /** Whether it removes an unknown number of keys or messages. */
    boolean deletesRange;
    /** Whether it returns values that the limit on the stored responses of sessions does not cover. */
    boolean returnsUnstored;

    private boolean scans;

    /** Whether its client was heavy when it left the {@link FairQueue}. */
    boolean heavy;
    /** Whether its entry took long enough to delay others. */
    boolean slow;

    final Command command;
    /** Its size inside a batch. */
    final int bytes;

    final long submittedNanos;
    final long deadlineNanos;
    /** What its command has reserved. Set before its entry is proposed. */
    volatile Admission.Granted reservation = Admission.Granted.FREE;

    private final WriteReply reply;
    private final AtomicBoolean completed = new AtomicBoolean();

    PendingWrite(
            Command command,
            long submittedNanos,
            long deadlineNanos,
            WriteReply reply,
            ToIntFunction<SendRequest> copies,
            int revokedKeys) {
        this.submittedNanos = submittedNanos;
        this.command = command;
        this.bytes = command.getSerializedSize() + COMMAND_OVERHEAD_BYTES;
        this.deadlineNanos = deadlineNanos;
        this.reply = reply;
        this.client = reply.sender();
        this.renews = command.hasLeaseKeepAlive() || Renewals.include(command.getTxn());
        QueueRequest queue = command.getQueue();
        this.deletesRange = queue.hasPurge()
                || queue.hasRedrive()
                || queue.getForce()
                || !command.getDeleteRange().getRangeEnd().isEmpty();
        this.operations =
                inspect(command.getTxn(), copies) + inspect(command.getCommit().getWritesList(), copies);
        returnsUnstored |=
                command.getPut().getPrevKv() || command.getDeleteRange().getPrevKv();
        returnsUnstored &= !command.hasWriteId();
        this.cost = bytes + OPERATION_COST * Math.max(1, operations + revokedKeys + (scans ? SCAN_OPERATIONS : 0));
    }

    private int inspect(TxnRequest txn, ToIntFunction<SendRequest> copies) {
        for (Compare compare : txn.getCompareList()) {
            scans |= !compare.getRangeEnd().isEmpty();
        }
        return Math.max(inspect(txn.getSuccessList(), copies), inspect(txn.getFailureList(), copies));
    }

    /** Counts the operations, with each copy of a message as one, and notes range deletes and reads among them. */
    private int inspect(List<Operation> operations, ToIntFunction<SendRequest> copies) {
        int count = 0;
        for (Operation operation : operations) {
            if (count > OPERATIONS_MAX) {
                break;
            }
            deletesRange |= !operation.getDeleteRange().getRangeEnd().isEmpty();
            RangeRequest range = operation.getRange();
            scans |= !range.getRangeEnd().isEmpty()
                    && (range.getLimit() == 0
                            || range.getWantCount()
                            || range.getCountOnly()
                            || range.getSortTarget() != SortTarget.KEY
                            || range.getSortOrder() == SortOrder.DESCEND);
            returnsUnstored |= operation.hasRange()
                    || operation.getPut().getPrevKv()
                    || operation.getDeleteRange().getPrevKv();
            count += operation.hasTxn()
                    ? inspect(operation.getTxn(), copies)
                    : operation.hasSend() ? copies.applyAsInt(operation.getSend()) : 1;
        }
        return count;
    }

    /** Whether the request does not show how many rows it touches. */
    boolean hasUnknownWork() {
        return deletesRange || scans;
    }

    void releaseReservation() {
        Admission.Granted granted = reservation;
        reservation = Admission.Granted.FREE;
        granted.release().run();
    }

    /** Nanosecond clocks wrap: only differences compare. */
    boolean expired(long nowNanos) {
        return deadlineNanos - nowNanos <= 0;
    }

    boolean lacksResponseMemory() {
        return returnsUnstored && !reply.takesLargeResponse();
    }

    RequestOrigin origin() {
        return reply.origin();
    }

    boolean isCompleted() {
        return completed.get();
    }

    void answer(byte[] response) {
        if (completed.compareAndSet(false, true)) {
            try {
                reply.answered(response);
            } catch (RuntimeException | Error e) {
                // A failing listener must not prevent the rest of its batch from completing.
                LOG.error("A write's listener failed to handle its response", e);
            }
        }
    }

    void refuse(Refusal refusal) {
        if (completed.compareAndSet(false, true)) {
            try {
                reply.refused(refusal);
            } catch (RuntimeException | Error e) {
                LOG.error("A write's listener failed to handle its refusal {}", refusal.code(), e);
            }
        }
    }
}
