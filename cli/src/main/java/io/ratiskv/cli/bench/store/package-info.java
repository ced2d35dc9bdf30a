/**
 * Adapts ratis-kv to the load generator, using the public client API.
 *
 * <p>Invariant: operations never block.
 *
 * <p>Not here: which operations are issued, and when.
 */
@NullMarked
package io.ratiskv.cli.bench.store;

import org.jspecify.annotations.NullMarked;
