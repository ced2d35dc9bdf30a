package io.ratiskv.server.apply;

import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.mvcc.ReadBound;
import java.util.List;

/** Determines what a valid command may read while it is applied. */
final class CommandReads {
    private CommandReads() {}

    static ReadBound bound(int storeFormat) {
        if (storeFormat >= LogFormat.WORK_BUDGET) {
            return ReadBound.WORK;
        }
        return storeFormat >= LogFormat.BOUNDED_APPLY ? ReadBound.ENFORCED : ReadBound.NONE;
    }

    /**
     * Whether the command may read an older revision. Such a command starts a new step of its entry: members divide an
     * entry into steps differently, and would otherwise be charged for different parts of history.
     */
    static boolean includeHistory(Command command) {
        return command.hasTxn() && includeHistory(command.getTxn());
    }

    private static boolean includeHistory(TxnRequest txn) {
        return includeHistory(txn.getSuccessList()) || includeHistory(txn.getFailureList());
    }

    private static boolean includeHistory(List<Operation> operations) {
        for (Operation operation : operations) {
            if (operation.getRange().getRevision() > 0 || (operation.hasTxn() && includeHistory(operation.getTxn()))) {
                return true;
            }
        }
        return false;
    }
}
