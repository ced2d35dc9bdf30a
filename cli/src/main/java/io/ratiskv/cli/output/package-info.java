/**
 * Prints rows of named values as a table, JSON or plain lines, and reports progress. Start with {@link Output}.
 *
 * <p>Invariant: rows are streamed, so memory does not grow with their number.
 *
 * <p>Not here: the source of the values, and picocli.
 */
@NullMarked
package io.ratiskv.cli.output;

import org.jspecify.annotations.NullMarked;
