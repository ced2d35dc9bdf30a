/**
 * Classifies the application's SQL text by what it does to a session and its transaction. Start with
 * {@link SqlCommand}.
 *
 * <p>Not here: running SQL, and deciding what to refuse in a given transaction ({@code jta}).
 */
@NullMarked
package io.ratiskv.transactions.internal.sql;

import org.jspecify.annotations.NullMarked;
