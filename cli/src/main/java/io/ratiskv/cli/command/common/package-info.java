/**
 * Base classes, options and helpers that commands of several subjects share.
 *
 * <p>Not here: commands.
 */
@NullMarked
package io.ratiskv.cli.command.common;

import org.jspecify.annotations.NullMarked;
