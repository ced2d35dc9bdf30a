/**
 * Connects global transactions and sagas to Spring's data sources, annotations, callbacks and HTTP requests. Not API.
 * Start with {@link io.ratiskv.spring.internal.transaction.TransactionConfiguration}.
 *
 * <p>Invariant: {@code kv-transactions} is optional, so its classes are loaded only behind a condition on them.
 */
@NullMarked
package io.ratiskv.spring.internal.transaction;

import org.jspecify.annotations.NullMarked;
