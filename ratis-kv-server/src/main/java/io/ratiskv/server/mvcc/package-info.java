/**
 * Multi-version storage of keys: every state that a key has had since the compact revision. Start with
 * {@link MvccStore}, then read {@link WriteTxn} and {@link ReadView}.
 *
 * <p>Invariants: the results of a view at revision R never change, whatever is written, compacted or flushed in the
 * meantime. Once R is compacted, a read may be refused, but never returns a different result. What is written depends
 * only on the commands.
 *
 * <p>Not here: clocks, randomness, threads, or configuration that changes an outcome; RocksDB ({@code storage});
 * protobuf.
 */
@NullMarked
package io.ratiskv.server.mvcc;

import org.jspecify.annotations.NullMarked;
