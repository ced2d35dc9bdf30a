/**
 * The result model of all benchmarks: a {@link io.ratiskv.jepsen.peers.report.Report} holds tables, and a table holds
 * samples. Start with {@link io.ratiskv.jepsen.peers.report.Sample}.
 *
 * <p>Invariant: every value is printed with its unit, and every report with the command and the machine that produced
 * it.
 */
@NullMarked
package io.ratiskv.jepsen.peers.report;

import org.jspecify.annotations.NullMarked;
