/**
 * Compares transactions with PostgreSQL's on a workload derived from TPC-C. Start with
 * {@link io.ratiskv.jepsen.peers.tpcc.TpccCommand}, then read {@link io.ratiskv.jepsen.peers.tpcc.Shop}.
 *
 * <p>Invariant: every store gets the same kind of population and the same mix of calls, and must meet the same
 * consistency conditions afterwards.
 */
@NullMarked
package io.ratiskv.jepsen.peers.tpcc;

import org.jspecify.annotations.NullMarked;
