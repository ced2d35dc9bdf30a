/**
 * Microbenchmarks of a member's packages, in one process and without network or Raft. Compare the results of one run
 * with each other, not with those of another machine.
 */
@NullMarked
package io.ratiskv.benchmarks;

import org.jspecify.annotations.NullMarked;
