/** The commands that inspect and repair database transactions and sagas. */
@NullMarked
package io.ratiskv.cli.command.tx;

import org.jspecify.annotations.NullMarked;
