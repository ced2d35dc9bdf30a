/**
 * Parses and prints the language of {@code kvctl txn}. Start with {@link TxnParser}.
 *
 * <p>Invariant: {@code parse(format(txn))} equals {@code txn} for every valid transaction.
 *
 * <p>Not here: requests to a cluster, and picocli.
 */
@NullMarked
package io.ratiskv.cli.txn;

import org.jspecify.annotations.NullMarked;
