/**
 * Imports files as keys and exports keys to files. Start with {@link Loader}.
 *
 * <p>Invariant: with a journal, each row is written once, however often its load is interrupted and repeated. A
 * {@link Publication} is one commit.
 *
 * <p>Not here: picocli and progress output.
 */
@NullMarked
package io.ratiskv.cli.bulk;

import org.jspecify.annotations.NullMarked;
