/**
 * Renders a run as a self-contained HTML page and as a table for the terminal. Start with
 * {@link io.ratiskv.jepsen.report.Page}.
 *
 * <p>Invariant: a page loads no resources and runs no scripts, and all text from the run is escaped.
 *
 * <p>Not here: checking.
 */
@NullMarked
package io.ratiskv.jepsen.report;

import org.jspecify.annotations.NullMarked;
