/**
 * Measures all published figures in one run, and generates the manual's tables from its results. Start with
 * {@link io.ratiskv.jepsen.peers.page.PageCommand} and {@link io.ratiskv.jepsen.peers.page.PublishCommand}.
 *
 * <p>Invariant: a results file holds measurements of one commit on one machine, and only those that had no error and
 * were not disturbed by other programs.
 *
 * <p>Not here: the benchmarks, which run as programs of their own.
 */
@NullMarked
package io.ratiskv.jepsen.peers.page;

import org.jspecify.annotations.NullMarked;
