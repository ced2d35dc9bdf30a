/**
 * Presents benchmark results as table rows, JSON and an HTML page. Start with {@link ResultRows}.
 *
 * <p>Invariant: an unknown value is omitted, never shown as zero.
 *
 * <p>Not here: measuring, and picocli.
 */
@NullMarked
package io.ratiskv.cli.bench.report;

import org.jspecify.annotations.NullMarked;
