/**
 * Compares {@code kv-transactions} with Narayana on transfers between two databases. Start with
 * {@link io.ratiskv.jepsen.peers.transfer.TransfersCommand}.
 *
 * <p>Invariant: both managers run with the same JVM options, SQL statements, drivers and database settings.
 */
@NullMarked
package io.ratiskv.jepsen.peers.transfer;

import org.jspecify.annotations.NullMarked;
