/**
 * Wraps the application's pool, statements and result sets, so that their work goes to the thread's transaction. Start
 * with {@link BranchDataSource}.
 *
 * <p>Not here: the connections within a transaction ({@code jta}).
 */
@NullMarked
package io.ratiskv.transactions.internal.jdbc;

import org.jspecify.annotations.NullMarked;
