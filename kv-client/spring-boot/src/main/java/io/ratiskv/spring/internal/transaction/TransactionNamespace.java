package io.ratiskv.spring.internal.transaction;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.transactions.Namespace;

/**
 * Reads the namespace of transactions and sagas. It is a separate class, because {@code kv-transactions} is optional.
 */
final class TransactionNamespace {
    private static final String PROPERTY = "ratis-kv.transactions.namespace";

    private TransactionNamespace() {}

    /** @throws KvSetupException if the name is not valid */
    static Namespace of(KvProperties properties) {
        try {
            return Namespace.of(properties.transactions().namespace());
        } catch (InvalidArgumentException invalid) {
            throw new KvSetupException(
                    PROPERTY + " cannot be used: " + invalid.getMessage(), "Correct " + PROPERTY + ".", invalid);
        }
    }
}
