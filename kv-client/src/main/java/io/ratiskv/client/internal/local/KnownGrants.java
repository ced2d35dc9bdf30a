package io.ratiskv.client.internal.local;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.util.List;
import java.util.Optional;

/** Tells a recipe whether it may take a shortcut that needs more than the documented minimal grants. Thread-safe. */
public interface KnownGrants {
    /** Runs transactions that rely on the user's grants as they were known. */
    interface Reader {
        /** Returns empty if the grants have changed. The transaction may then have been applied. */
        Optional<TxnResult> txn(Txn txn);
    }

    /** Nothing is known about other implementations of the client, which may, for example, change keys. */
    static KnownGrants of(KvClient db) {
        return db instanceof KnownGrants own ? own : keys -> Optional.empty();
    }

    /** Returns empty unless the user is known to be allowed to read all of these keys. Does not block. */
    Optional<Reader> readerOf(List<KeyRange> keys);
}
