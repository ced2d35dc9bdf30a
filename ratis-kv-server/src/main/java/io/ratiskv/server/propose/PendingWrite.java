package io.ratiskv.server.propose;

import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.consensus.RequestOrigin;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A submitted write, until it completes. The first outcome wins; later ones are ignored. */
final class PendingWrite {
    private static final Logger LOG = LoggerFactory.getLogger(PendingWrite.class);
    // A command inside a batch: tag and length.
    private static final int COMMAND_OVERHEAD_BYTES = 8;

    final Command command;
    /** Its size inside a batch. */
    final int bytes;

    final long submittedNanos;
    final long deadlineNanos;
    /** What its command has reserved. Set before its entry is proposed. */
    volatile Admission.Granted reservation = Admission.Granted.FREE;

    private final WriteReply reply;
    private final AtomicBoolean completed = new AtomicBoolean();

    PendingWrite(Command command, long submittedNanos, long deadlineNanos, WriteReply reply) {
        this.submittedNanos = submittedNanos;
        this.command = command;
        this.bytes = command.getSerializedSize() + COMMAND_OVERHEAD_BYTES;
        this.deadlineNanos = deadlineNanos;
        this.reply = reply;
    }

    /** Nanosecond clocks wrap: only differences compare. */
    boolean expired(long nowNanos) {
        return deadlineNanos - nowNanos <= 0;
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
