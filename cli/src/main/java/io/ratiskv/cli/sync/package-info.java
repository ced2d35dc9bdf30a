/**
 * Reads the file of {@code kvctl sync}, and pools the connections to its databases. Start with {@link SyncFile}.
 *
 * <p>Invariant: passwords come only from files, and no message quotes text that could be a misplaced password.
 */
@NullMarked
package io.ratiskv.cli.sync;

import org.jspecify.annotations.NullMarked;
