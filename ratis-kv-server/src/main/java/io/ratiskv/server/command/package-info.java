/**
 * Defines the replicated commands: the content of a Raft entry ({@code command.proto}), its validation
 * ({@link CommandValidator}), and the conversion between protocol messages and records ({@link RangeMessages}).
 *
 * <p>Invariants: the log format is versioned ({@link LogFormat}). A command's validity depends only on its content and
 * on constants.
 *
 * <p>Not here: state.
 */
@NullMarked
package io.ratiskv.server.command;

import org.jspecify.annotations.NullMarked;
