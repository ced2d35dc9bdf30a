/** Tests of the parts of the latency benchmarks. */
@NullMarked
package io.ratiskv.jepsen.peers.latency;

import org.jspecify.annotations.NullMarked;
