package io.ratiskv.server.command;

import io.ratiskv.protocol.AddRequest;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.SortOrder;
import io.ratiskv.protocol.SortTarget;
import io.ratiskv.protocol.TxnRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates reads and writes of keys, alone and in transactions, without regard to the state. Field names are relative
 * to the message.
 */
final class OperationValidator {
    /**
     * Transactions inside transactions. Far below the 100 messages at which protobuf refuses to parse: an entry that
     * got into the log must be readable.
     */
    private static final int TXN_DEPTH_MAX = Protocol.TXN_DEPTH_MAX;

    static final int IDEMPOTENCY_KEY_BYTES_MAX = 255;

    /** 3,650 days. */
    private static final long TTL_MILLIS_MAX = 3_650 * 86_400_000L;

    private final CommandLimits limits;
    private final KeyRules keys;

    OperationValidator(CommandLimits limits, KeyRules keys) {
        this.limits = limits;
        this.keys = keys;
    }

    @Nullable
    Error put(PutRequest put) {
        Error problem = keys.key(put.getKey());
        if (problem == null && put.getValue().size() > limits.valueBytesMax()) {
            problem = Problem.tooLarge(
                    "value", "bytes", limits.valueBytesMax(), put.getValue().size());
        }
        if (problem == null && put.getIgnoreValue() && !put.getValue().isEmpty()) {
            problem = Problem.invalid("value", "must be empty when ignore_value is set");
        }
        if (problem == null) {
            problem = Problem.ifNegative("lease", put.getLease());
        }
        if (problem == null && put.getIgnoreLease() && put.getLease() != 0) {
            problem = Problem.invalid("lease", "must be 0 when ignore_lease is set");
        }
        if (problem == null && put.getTtlMs() != 0 && (put.getLease() != 0 || put.getIgnoreLease())) {
            problem = Problem.invalid("ttl_ms", "must be 0 when lease or ignore_lease is set");
        }
        return problem != null ? problem : ttl(put.getTtlMs());
    }

    private @Nullable Error add(AddRequest add) {
        Error problem = keys.key(add.getKey());
        if (problem == null && add.hasMin() && add.hasMax() && add.getMin() > add.getMax()) {
            problem = Problem.invalid("min", "must not be above max");
        }
        if (problem == null && add.getWindowed() && add.getTtlMs() == 0) {
            problem = Problem.invalid("ttl_ms", "must not be 0 in a windowed add");
        }
        return problem != null ? problem : ttl(add.getTtlMs());
    }

    private static @Nullable Error ttl(long millis) {
        return millis < 0 || millis > TTL_MILLIS_MAX
                ? Problem.invalid("ttl_ms", "must be between 0 and " + TTL_MILLIS_MAX + ": " + millis)
                : null;
    }

    @Nullable
    Error deleteRange(DeleteRangeRequest delete) {
        return keys.interval(delete.getKey(), delete.getRangeEnd());
    }

    @Nullable
    Error range(RangeRequest range) {
        Error problem = keys.interval(range.getKey(), range.getRangeEnd());
        if (problem == null) {
            problem = Problem.ifNegative("limit", range.getLimit());
        }
        if (problem == null) {
            problem = Problem.ifNegative("revision", range.getRevision());
        }
        if (problem == null && range.getSortOrder() == SortOrder.UNRECOGNIZED) {
            problem = Problem.invalid("sort_order", "is not known: " + range.getSortOrderValue());
        }
        if (problem == null && range.getSortTarget() == SortTarget.UNRECOGNIZED) {
            problem = Problem.invalid("sort_target", "is not known: " + range.getSortTargetValue());
        }
        return problem != null ? problem : filters(range);
    }

    private static @Nullable Error filters(RangeRequest range) {
        Error problem = Problem.ifNegative("min_mod_revision", range.getMinModRevision());
        if (problem == null) {
            problem = Problem.ifNegative("max_mod_revision", range.getMaxModRevision());
        }
        if (problem == null) {
            problem = Problem.ifNegative("min_create_revision", range.getMinCreateRevision());
        }
        if (problem == null) {
            problem = Problem.ifNegative("max_create_revision", range.getMaxCreateRevision());
        }
        if (problem == null) {
            problem = Problem.ifNegative("min_revision", range.getMinRevision());
        }
        return problem != null ? problem : Problem.ifNegative("max_age_ms", range.getMaxAgeMs());
    }

    @Nullable
    Error txn(TxnRequest txn) {
        Error problem = txn(txn, limits.txnOperationsMax(), 1);
        return problem == null && !txn.getEtcdCompares() && hasEtcdCompares(txn)
                ? Problem.invalid("etcd_compares", "is set on a nested transaction, but not on the outermost one")
                : problem;
    }

    private static boolean hasEtcdCompares(TxnRequest txn) {
        return txn.getEtcdCompares() || hasEtcdCompares(txn.getSuccessList()) || hasEtcdCompares(txn.getFailureList());
    }

    private static boolean hasEtcdCompares(List<Operation> operations) {
        for (Operation operation : operations) {
            if (operation.hasTxn() && hasEtcdCompares(operation.getTxn())) {
                return true;
            }
        }
        return false;
    }

    private @Nullable Error txn(TxnRequest txn, int operationsLeft, int depth) {
        if (depth > TXN_DEPTH_MAX) {
            return Problem.tooLarge("success", "transactions around it", TXN_DEPTH_MAX - 1, depth - 1);
        }
        Error problem = idempotencyKey(txn, depth);
        if (problem == null) {
            problem = count("compare", txn.getCompareCount(), operationsLeft);
        }
        if (problem == null) {
            problem = count("success", txn.getSuccessCount(), operationsLeft);
        }
        if (problem == null) {
            problem = count("failure", txn.getFailureCount(), operationsLeft);
        }
        for (int i = 0; problem == null && i < txn.getCompareCount(); i++) {
            problem = Problem.in("compare", i, compare(txn.getCompare(i)));
        }
        int longest = Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
        int left = operationsLeft - longest;
        if (problem == null) {
            problem = operations("success", txn.getSuccessList(), left, depth);
        }
        if (problem == null) {
            problem = operations("failure", txn.getFailureList(), left, depth);
        }
        return problem == null && depth == 1 ? duplicates(txn) : problem;
    }

    private static @Nullable Error idempotencyKey(TxnRequest txn, int depth) {
        int bytes = txn.getIdempotencyKeyBytes().size();
        if (bytes > 0 && depth > 1) {
            return Problem.invalid("idempotency_key", "is not allowed in a nested transaction");
        }
        return bytes > IDEMPOTENCY_KEY_BYTES_MAX
                ? Problem.tooLarge("idempotency_key", "bytes", IDEMPOTENCY_KEY_BYTES_MAX, bytes)
                : null;
    }

    private @Nullable Error operations(String list, List<Operation> operations, int left, int depth) {
        for (int i = 0; i < operations.size(); i++) {
            Error problem = operation(operations.get(i), left, depth);
            if (problem != null) {
                return problem.getField().isEmpty()
                        ? Problem.invalid(list + "[" + i + "]", problem.getMessage())
                        : Problem.in(list, i, problem);
            }
        }
        return null;
    }

    private @Nullable Error operation(Operation operation, int left, int depth) {
        return switch (operation.getOperationCase()) {
            case RANGE -> Problem.in("range", range(operation.getRange()));
            case PUT -> Problem.in("put", put(operation.getPut()));
            case ADD -> Problem.in("add", add(operation.getAdd()));
            case DELETE_RANGE -> Problem.in("delete_range", deleteRange(operation.getDeleteRange()));
            case TXN -> Problem.in("txn", txn(operation.getTxn(), left, depth + 1));
            case SEND -> Problem.in("send", QueueValidator.send(operation.getSend()));
            case SETTLE -> Problem.in("settle", QueueValidator.settle(operation.getSettle()));
            case OPERATION_NOT_SET -> Problem.invalid("", "the operation is empty");
        };
    }

    private static @Nullable Error duplicates(TxnRequest txn) {
        byte[] key = TxnKeys.duplicateIn(txn.getSuccessList());
        if (key != null) {
            return Problem.duplicateKey("success", key);
        }
        key = TxnKeys.duplicateIn(txn.getFailureList());
        return key == null ? null : Problem.duplicateKey("failure", key);
    }

    private @Nullable Error compare(Compare compare) {
        Error problem = keys.interval(compare.getKey(), compare.getRangeEnd());
        if (problem != null) {
            return problem;
        }
        return switch (compare.getTarget()) {
            case UNRECOGNIZED -> Problem.invalid("target", "is not known: " + compare.getTargetValue());
            case VALUE ->
                compare.hasNumber() ? Problem.invalid("number", "cannot be compared with a value") : result(compare);
            case VERSION, CREATE, MOD, LEASE ->
                compare.hasValue() ? Problem.invalid("value", "cannot be compared with a number") : result(compare);
        };
    }

    private static @Nullable Error result(Compare compare) {
        return compare.getResult() == Compare.Result.UNRECOGNIZED
                ? Problem.invalid("result", "is not known: " + compare.getResultValue())
                : null;
    }

    @Nullable
    Error commit(CommitRequest commit) {
        Error problem = count("reads", commit.getReadsCount(), limits.commitOperationsMax());
        if (problem == null) {
            problem = count("writes", commit.getWritesCount(), limits.commitOperationsMax());
        }
        if (problem == null) {
            problem = Problem.ifNegative("read_revision", commit.getReadRevision());
        }
        if (problem == null && commit.getReadsCount() > 0) {
            problem = Problem.unlessPositive("read_revision", commit.getReadRevision());
        }
        for (int i = 0; problem == null && i < commit.getReadsCount(); i++) {
            KeyRange read = commit.getReads(i);
            problem = Problem.in("reads", i, keys.interval(read.getKey(), read.getRangeEnd()));
        }
        for (int i = 0; problem == null && i < commit.getWritesCount(); i++) {
            Operation write = commit.getWrites(i);
            problem = switch (write.getOperationCase()) {
                case PUT, ADD, DELETE_RANGE, SEND, SETTLE -> Problem.in("writes", i, operation(write, 0, 1));
                case RANGE, TXN, OPERATION_NOT_SET ->
                    Problem.invalid("writes[" + i + "]", "only put, delete_range, send and settle can be committed");
            };
        }
        return problem;
    }

    private static @Nullable Error count(String list, int actual, int limit) {
        return actual > limit ? Problem.tooLarge(list, "operations", limit, actual) : null;
    }
}
