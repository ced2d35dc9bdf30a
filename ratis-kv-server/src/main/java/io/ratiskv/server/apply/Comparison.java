package io.ratiskv.server.apply;

import io.ratiskv.protocol.Compare;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.WriteTxn;

/** Evaluates a transaction's comparison on a key or a range. */
final class Comparison {
    private Comparison() {}

    /** Whether it holds for its key, or for every key of its range that exists. */
    static boolean holds(Compare compare, WriteTxn txn) {
        KeyInterval interval = RangeMessages.interval(compare.getKey(), compare.getRangeEnd());
        // Copied once, not for each key of a range.
        byte[] value = compare.getValue().toByteArray();
        if (!interval.isSingle()) {
            return txn.allMatch(interval, kv -> holds(compare, value, kv));
        }
        KeyVersion kv = txn.get(interval.from());
        return kv == null ? holdsForAbsent(compare) : holds(compare, value, kv);
    }

    /** Like {@link #holds(Compare, WriteTxn)}, but a range without keys counts as one absent key. */
    static boolean holdsAsInEtcd(Compare compare, WriteTxn txn) {
        KeyInterval interval = RangeMessages.interval(compare.getKey(), compare.getRangeEnd());
        if (interval.isSingle() || holdsForAbsent(compare)) {
            return holds(compare, txn);
        }
        // The second scan stops at the first key.
        return holds(compare, txn) && !txn.allMatch(interval, any -> false);
    }

    static boolean holds(Compare compare, byte[] value, KeyVersion kv) {
        return switch (compare.getTarget()) {
            case VERSION -> number(compare, kv.version());
            case CREATE -> number(compare, kv.createRevision());
            case MOD -> number(compare, kv.modRevision());
            case LEASE -> number(compare, kv.lease());
            case VALUE -> result(compare, kv.compareValue(value));
            case UNRECOGNIZED -> false;
        };
    }

    /** A key that does not exist has 0 for every number, and no value: no comparison with one holds. */
    static boolean holdsForAbsent(Compare compare) {
        return switch (compare.getTarget()) {
            case VERSION, CREATE, MOD, LEASE -> number(compare, 0);
            case VALUE, UNRECOGNIZED -> false;
        };
    }

    private static boolean number(Compare compare, long actual) {
        return result(compare, Long.compare(actual, compare.getNumber()));
    }

    private static boolean result(Compare compare, int order) {
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> false;
        };
    }
}
