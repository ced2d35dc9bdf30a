package io.ratiskv.server.apply;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Lists what a command names, whichever branches it takes. The command need not be valid. */
final class NamedKeys {
    private NamedKeys() {}

    /** Passes each key with the end of its range, which is empty for a single key. Both may be empty. */
    static void forEach(Command command, BiConsumer<ByteString, ByteString> action) {
        action.accept(command.getPut().getKey(), ByteString.EMPTY);
        action.accept(
                command.getDeleteRange().getKey(), command.getDeleteRange().getRangeEnd());
        for (KeyRange read : command.getCommit().getReadsList()) {
            action.accept(read.getKey(), read.getRangeEnd());
        }
        compared(command.getTxn(), action);
        forEachOperation(command, operation -> keysOf(operation, action));
    }

    static void forEachOperation(Command command, Consumer<Operation> action) {
        forEachOperation(command.getCommit().getWritesList(), action);
        forEachOperation(command.getTxn().getSuccessList(), action);
        forEachOperation(command.getTxn().getFailureList(), action);
    }

    private static void forEachOperation(List<Operation> operations, Consumer<Operation> action) {
        for (Operation operation : operations) {
            action.accept(operation);
            forEachOperation(operation.getTxn().getSuccessList(), action);
            forEachOperation(operation.getTxn().getFailureList(), action);
        }
    }

    private static void keysOf(Operation operation, BiConsumer<ByteString, ByteString> action) {
        switch (operation.getOperationCase()) {
            case PUT -> action.accept(operation.getPut().getKey(), ByteString.EMPTY);
            case ADD -> action.accept(operation.getAdd().getKey(), ByteString.EMPTY);
            case RANGE ->
                action.accept(
                        operation.getRange().getKey(), operation.getRange().getRangeEnd());
            case DELETE_RANGE ->
                action.accept(
                        operation.getDeleteRange().getKey(),
                        operation.getDeleteRange().getRangeEnd());
            case TXN -> compared(operation.getTxn(), action);
            case SEND, SETTLE, OPERATION_NOT_SET -> {}
        }
    }

    private static void compared(TxnRequest txn, BiConsumer<ByteString, ByteString> action) {
        for (Compare compare : txn.getCompareList()) {
            action.accept(compare.getKey(), compare.getRangeEnd());
        }
    }
}
