/**
 * Keeps scheduled backups in a directory. Start with {@link io.ratiskv.cli.backup.BackupDirectory}.
 *
 * <p>Invariant: a file with a final name has been verified, and the newest such file is never deleted.
 *
 * <p>Not here: options and output ({@code command}).
 */
@NullMarked
package io.ratiskv.cli.backup;

import org.jspecify.annotations.NullMarked;
