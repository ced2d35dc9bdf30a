/**
 * The context of every command: console, global options and clients. Start with {@link Session}.
 *
 * <p>Invariant: flags override the environment, which overrides the config file, which overrides the defaults.
 *
 * <p>Not here: the logic of individual commands.
 */
@NullMarked
package io.ratiskv.cli.session;

import org.jspecify.annotations.NullMarked;
