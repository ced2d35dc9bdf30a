/**
 * Real databases for tests, of this module and of others. Start with
 * {@link io.ratiskv.transactions.testing.PostgresServer}.
 */
@NullMarked
package io.ratiskv.transactions.testing;

import org.jspecify.annotations.NullMarked;
