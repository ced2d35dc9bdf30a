/**
 * The kill matrix: each mechanism that a guarantee depends on is disabled in turn, and the runs must detect it. This
 * measures the strength of the other packages.
 *
 * <p>Not here: workloads, faults and checkers. One that is too weak is strengthened in its own package.
 */
@NullMarked
package io.ratiskv.jepsen.matrix;

import org.jspecify.annotations.NullMarked;
