/**
 * Borrows sessions, and prepares, lists and finishes branches on them. Start with {@link Database}. {@code Dialect} and
 * {@code SharedSession} contain what differs between PostgreSQL and MySQL or MariaDB.
 *
 * <p>Invariant: the database's list of prepared transactions determines a branch's state, never an error of the driver.
 *
 * <p>Not here: the connections that the application gets ({@code jta}).
 */
@NullMarked
package io.ratiskv.transactions.internal.database;

import org.jspecify.annotations.NullMarked;
