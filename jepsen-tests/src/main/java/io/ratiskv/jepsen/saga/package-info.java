/**
 * Tests thousands of sagas in two versions, while the processes that run them are killed, upgraded and rolled back.
 * Start with {@link io.ratiskv.jepsen.saga.SagaRun}.
 *
 * <p>Invariant: a step's effect contains the version of the process that ran it, and is written by the transaction that
 * records the step.
 */
@NullMarked
package io.ratiskv.jepsen.saga;

import org.jspecify.annotations.NullMarked;
