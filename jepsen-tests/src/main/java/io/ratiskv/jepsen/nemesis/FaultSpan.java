package io.ratiskv.jepsen.nemesis;

/**
 * One fault in the timeline.
 *
 * @param nemesis the kind of fault
 * @param what a description of the action and the affected members
 * @param beganNanos the start, measured from the start of the run
 * @param endedNanos the end, measured from the start of the run
 */
public record FaultSpan(String nemesis, String what, long beganNanos, long endedNanos) {}
