/**
 * Explores Raft's invariants on real members in one JVM under a seeded schedule of faults. Start with {@code Round}.
 *
 * <p>{@code Episodes} chooses the faults, {@code Network}, {@code Disks} and {@code Threads} inject them, each {@code
 * Member} reports what it observes, and {@code Invariants} checks the reports.
 *
 * <p>Invariant: only faults that Raft tolerates are injected. No message is forged or duplicated, and stored bytes are
 * changed only on a member that {@code Liveness} has given up. A seed fixes every choice of the schedule, but not the
 * timing of threads.
 */
@NullMarked
package io.ratiskv.server.explorer;

import org.jspecify.annotations.NullMarked;
