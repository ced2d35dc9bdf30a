package io.ratiskv.jepsen.run;

import io.ratiskv.jepsen.workload.Meter;
import java.time.Duration;

/**
 * The progress of a run, reported about once a second while the workloads are running.
 *
 * @param since the time since the workloads started
 * @param total the calls completed so far
 * @param lastSecond the calls completed since the previous report
 * @param fault the names of the active faults, or empty
 */
public record Progress(Duration since, Meter.Counts total, Meter.Counts lastSecond, String fault) {}
