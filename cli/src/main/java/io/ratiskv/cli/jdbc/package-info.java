/**
 * Connects to PostgreSQL, MySQL and MariaDB for {@code kvctl sync} and {@code kvctl tx recover}. Start with
 * {@link DriverSource}.
 *
 * <p>Invariant: no message quotes a URL, which could contain a password.
 */
@NullMarked
package io.ratiskv.cli.jdbc;

import org.jspecify.annotations.NullMarked;
