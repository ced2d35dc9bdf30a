package io.ratiskv.spring.internal.support;

import io.ratiskv.client.Transaction;
import java.util.Optional;

/** Finds the transaction of the calling thread, without a dependency on the optional {@code kv-transactions}. */
public interface CurrentTransaction {
    Optional<? extends Transaction> get();

    /** Throws {@link IllegalStateException} in a request of a transaction that this service has not joined. */
    default void checkWrite(String method) {}
}
