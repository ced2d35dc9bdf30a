/** The {@code snapshot} commands, which save, verify, schedule and restore backups. */
@NullMarked
package io.ratiskv.cli.command.backup;

import org.jspecify.annotations.NullMarked;
