package io.ratiskv.server.transport;

import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.TxnRequest;
import java.util.List;

/**
 * Charges the decoded requests of one connection to the member's budget, wherever they wait. The fuller the budget is,
 * the smaller is the connection's share. Thread-safe.
 */
final class RequestMemory {
    /** The approximate heap of a request's reply and continuations, and of each operation or range in it. */
    private static final int REQUEST_BYTES = 512;

    private static final int PART_BYTES = 192;

    /** Such writes include the release of a lock. The limit on the number of pending writes bounds them. */
    private static final int SMALL_WRITE_BYTES = 1536;

    /** A connection may hold this many times what is free: alone, enough for all pending writes. */
    private static final int SHARE_OF_FREE = 8;

    private final ByteBudget budget;
    private long heldBytes;
    private boolean closed;

    RequestMemory(ByteBudget budget) {
        this.budget = budget;
    }

    /** Returns the bytes to charge: 0 for renewals, releases, acknowledgements and what has a limit of its own. */
    static int bytesOf(Request request, int frameBytes) {
        int parts = request.getRange().getFurtherCount()
                + request.getCommit().getReadsCount()
                + parts(request.getCommit().getWritesList())
                + parts(request.hasResolve() ? request.getResolve().getTxn() : request.getTxn());
        int bytes = REQUEST_BYTES + frameBytes + PART_BYTES * parts;
        return switch (RequestKind.of(request)) {
            case READ, TAKE, ADMIN -> bytes;
            case WRITE ->
                bytes <= SMALL_WRITE_BYTES
                                || settles(request.getCommit().getWritesList())
                                || settles(request.getTxn().getSuccessList())
                        ? 0
                        : bytes;
            case LEASE, SESSION, WATCH, RESERVATION, MEMBER -> 0;
        };
    }

    /** A handler acknowledges together with its own writes. The limit on the bytes of pending writes bounds those. */
    private static boolean settles(List<Operation> operations) {
        return operations.stream().anyMatch(Operation::hasSettle);
    }

    private static int parts(TxnRequest txn) {
        return txn.getCompareCount() + parts(txn.getSuccessList()) + parts(txn.getFailureList());
    }

    private static int parts(List<Operation> operations) {
        int parts = 0;
        for (Operation operation : operations) {
            parts += 1 + parts(operation.getTxn());
        }
        return parts;
    }

    /** Returns false if neither the budget nor the connection's allowance has room. */
    synchronized boolean reserve(int bytes) {
        if (bytes == 0 || closed) {
            return true;
        }
        if (heldBytes + bytes <= ConnectionMemory.allowance(budget.held(), budget.bytesMax())) {
            budget.hold(bytes);
        } else if (heldBytes > SHARE_OF_FREE * (budget.bytesMax() - budget.held()) || !budget.reserve(bytes)) {
            return false;
        }
        heldBytes += bytes;
        return true;
    }

    synchronized void release(int bytes) {
        if (!closed) {
            heldBytes -= bytes;
            budget.release(bytes);
        }
    }

    /** Releases everything, because the requests of a closed connection may end without a response. */
    synchronized void close() {
        closed = true;
        budget.release(heldBytes);
    }
}
