package io.ratiskv.client.internal.local;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CasResult;
import io.ratiskv.client.Compare;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.util.Optional;

/** Expresses compare-and-set operations as transactions. A key that exists keeps its lease or expiry. */
public final class CompareAndSet {
    private CompareAndSet() {}

    public static Txn byRevision(Bytes key, long modRevision, Bytes value) {
        Put put = Put.of(key, value);
        return when(
                Compare.modRevision(KeyRange.key(key)).equalTo(modRevision),
                modRevision == 0 ? put : put.keepingLease());
    }

    public static Txn byValue(Bytes key, Bytes expected, Bytes value) {
        return when(
                Compare.value(KeyRange.key(key)).is(Compare.Relation.EQUAL, expected),
                Put.of(key, value).keepingLease());
    }

    private static Txn when(Compare compare, Put put) {
        return Txn.when(compare).then(put).otherwise(Range.key(put.key()));
    }

    public static CasResult result(TxnResult txn) {
        return new CasResult(txn.succeeded(), txn.revision(), txn.succeeded() ? Optional.empty() : txn.get(0));
    }
}
