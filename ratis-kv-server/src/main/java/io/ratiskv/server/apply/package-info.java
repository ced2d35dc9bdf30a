/**
 * The replicated state machine, as a library that turns commands into responses. Start with {@link ReplicatedState},
 * then read {@code CommandApplier} and {@code SessionTable}.
 *
 * <p>Invariants: equal entries produce equal responses and equal states on every member, regardless of flushes,
 * compactions and restarts. A write id always has one effect and one response.
 *
 * <p>Not here: clocks, randomness, threads, or configuration that changes an outcome; Ratis ({@code raft}); RocksDB
 * ({@code storage}).
 */
@NullMarked
package io.ratiskv.server.apply;

import org.jspecify.annotations.NullMarked;
