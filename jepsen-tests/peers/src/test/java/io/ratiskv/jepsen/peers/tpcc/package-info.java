/** Tests of the workload that is derived from TPC-C. */
@NullMarked
package io.ratiskv.jepsen.peers.tpcc;

import org.jspecify.annotations.NullMarked;
