package io.ratiskv.server.apply;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandLimits;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.mvcc.CompactedException;
import io.ratiskv.server.mvcc.FutureRevisionException;
import io.ratiskv.server.mvcc.RangeTooLargeException;
import io.ratiskv.server.mvcc.ReadBound;
import io.ratiskv.server.mvcc.WriteTxn;
import java.util.List;

/**
 * Determines what a valid command reads while it is applied. From log format 5 on, applying enforces {@link
 * WriteTxn#READ_BYTES_MAX}. Before that it must not, so the leader probes a command's reads before it proposes it.
 */
public final class CommandReads {
    private static final long KEY_AND_VALUE_BYTES_MAX =
            (long) CommandLimits.PROTOCOL.keyBytesMax() + CommandLimits.PROTOCOL.valueBytesMax();

    private CommandReads() {}

    static ReadBound bound(int storeFormat) {
        return storeFormat >= LogFormat.BOUNDED_APPLY ? ReadBound.ENFORCED : ReadBound.NONE;
    }

    /** Whether the command could exceed the bound in a store of this format without being rejected. Reads nothing. */
    public static boolean needsProbe(Command command, int storeFormat) {
        if (bound(storeFormat) == ReadBound.ENFORCED) {
            return false;
        }
        long bytes = mostBytes(command.getTxn());
        for (KeyRange read : command.getCommit().getReadsList()) {
            bytes += mostBytes(read.getRangeEnd(), 0);
        }
        return bytes > WriteTxn.READ_BYTES_MAX;
    }

    /** Runs the command's reads, without its writes, and stops at the bound. */
    static boolean exceedBound(Command command, WriteTxn probe) {
        try {
            read(command.getTxn(), probe);
            CommandEvaluator.conflict(command.getCommit(), probe);
            return false;
        } catch (RangeTooLargeException e) {
            return e.isOfBytesRead();
        } catch (CompactedException | FutureRevisionException e) {
            return false; // Applying ends at the same point, and reports it.
        }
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

    private static void read(TxnRequest txn, WriteTxn probe) {
        boolean succeeded = txn.getCompareList().stream().allMatch(compare -> Comparison.holds(compare, probe));
        for (Operation operation : succeeded ? txn.getSuccessList() : txn.getFailureList()) {
            if (operation.hasRange()) {
                RangeRequest range = operation.getRange();
                probe.range(RangeMessages.query(range), range.getRevision());
            } else if (operation.hasTxn()) {
                read(operation.getTxn(), probe);
            }
        }
    }

    private static long mostBytes(TxnRequest txn) {
        long bytes = Math.max(mostBytes(txn.getSuccessList()), mostBytes(txn.getFailureList()));
        for (Compare compare : txn.getCompareList()) {
            bytes += mostBytes(compare.getRangeEnd(), 0);
        }
        return bytes;
    }

    private static long mostBytes(List<Operation> operations) {
        long bytes = 0;
        for (Operation operation : operations) {
            if (operation.hasRange()) {
                bytes += mostBytes(
                        operation.getRange().getRangeEnd(), operation.getRange().getRevision());
            } else if (operation.hasTxn()) {
                bytes += mostBytes(operation.getTxn());
            }
        }
        return bytes;
    }

    /** A range, or a read of history, may exceed the bound by itself. */
    private static long mostBytes(ByteString rangeEnd, long revision) {
        return rangeEnd.isEmpty() && revision == 0 ? KEY_AND_VALUE_BYTES_MAX : WriteTxn.READ_BYTES_MAX + 1;
    }
}
