package io.ratiskv.server.space;

import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.mvcc.KeyInterval;
import java.util.ArrayList;
import java.util.List;

/**
 * The effect that a command may have on space. It is judged from the command alone, not from the state: a transaction
 * with a put in either branch grows the data.
 *
 * @param grows whether it may add lasting data
 * @param deletes the keys whose values it moves into history, until that space is reclaimed
 */
record SpaceUse(boolean grows, List<KeyInterval> deletes) {
    /** What keeps clients and leases alive, ends them, or forgets: small, bounded, and needed to free space. */
    private static final SpaceUse SMALL = new SpaceUse(false, List.of());

    private static final SpaceUse GROWS = new SpaceUse(true, List.of());

    static SpaceUse of(Command command) {
        return switch (command.getBodyCase()) {
            case PUT, LEASE_GRANT, PROTECT -> GROWS;
            case DELETE_RANGE ->
                new SpaceUse(
                        false,
                        List.of(RangeMessages.interval(
                                command.getDeleteRange().getKey(),
                                command.getDeleteRange().getRangeEnd())));
            case TXN -> {
                List<KeyInterval> deletes = new ArrayList<>();
                yield puts(command.getTxn(), deletes) || onlyStoresKey(command.getTxn(), deletes)
                        ? GROWS
                        : new SpaceUse(false, deletes);
            }
            case COMMIT -> {
                List<KeyInterval> deletes = new ArrayList<>();
                yield puts(command.getCommit().getWritesList(), deletes) ? GROWS : new SpaceUse(false, deletes);
            }
            case QUEUE -> command.getQueue().hasDefine() || command.getQueue().hasBind() ? GROWS : SMALL;
            case CONSUMER,
                    COMPACT,
                    OPEN_SESSION,
                    CLOSE_SESSION,
                    LEASE_KEEP_ALIVE,
                    LEASE_REVOKE,
                    ACCESS,
                    DENIED,
                    BODY_NOT_SET -> SMALL;
        };
    }

    /** The rows of an idempotency key are accepted without space only from a transaction that may free some. */
    private static boolean onlyStoresKey(TxnRequest txn, List<KeyInterval> deletes) {
        return !txn.getIdempotencyKey().isEmpty()
                && deletes.isEmpty()
                && txn.getSuccessList().stream().noneMatch(Operation::hasSettle);
    }

    private static boolean puts(TxnRequest txn, List<KeyInterval> deletes) {
        return puts(txn.getSuccessList(), deletes) || puts(txn.getFailureList(), deletes);
    }

    private static boolean puts(List<Operation> operations, List<KeyInterval> deletes) {
        for (Operation operation : operations) {
            if (operation.hasPut()
                    || operation.hasSend()
                    || (operation.hasTxn() && puts(operation.getTxn(), deletes))) {
                return true;
            }
            if (operation.hasDeleteRange()) {
                deletes.add(RangeMessages.interval(
                        operation.getDeleteRange().getKey(),
                        operation.getDeleteRange().getRangeEnd()));
            }
        }
        return false;
    }
}
