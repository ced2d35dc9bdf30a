package io.ratiskv.client;

import java.util.List;

/** Implements {@link Txn}, which is an interface so that its factories cannot be called on an instance. */
record TxnValue(List<Compare> compares, List<Op> success, List<Op> failure, boolean etcdCompares) implements Txn {
    TxnValue {
        compares = List.copyOf(compares);
        success = List.copyOf(success);
        failure = List.copyOf(failure);
    }
}
