/**
 * The load generator of {@code kvctl bench}. Start with {@link Target}, then {@link BenchRun}.
 *
 * <p>Invariant: an operation's latency ends in its completion callback. It starts when the operation was issued (closed
 * loop) or was due (open loop), even if issuing it was delayed.
 *
 * <p>Not here: specific stores, the presentation of results, and picocli.
 */
@NullMarked
package io.ratiskv.cli.bench.load;

import org.jspecify.annotations.NullMarked;
