/**
 * The commands of kvctl. {@link Commands} lists them. Each subject has a subpackage; this package has the commands that
 * run or describe other commands, such as {@code batch} and {@code help}.
 *
 * <p>Invariant: a command declares its options in annotations, calls the cluster, and passes rows to the output, which
 * formats them. The subpackages depend only on {@code common}, never on each other.
 *
 * <p>Not here: processes ({@code local}) and file formats ({@code bulk}).
 */
@NullMarked
package io.ratiskv.cli.command;

import org.jspecify.annotations.NullMarked;
