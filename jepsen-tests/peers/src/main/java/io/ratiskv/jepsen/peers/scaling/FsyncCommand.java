package io.ratiskv.jepsen.peers.scaling;

import io.ratiskv.cli.plan.LogNormal;
import io.ratiskv.jepsen.peers.harness.Benchmark;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

/** Measures the disk, whose latency is an input of {@code kvctl plan}. */
@Command(name = "fsync", header = "Measures the fsync latency of the disk that holds --directory.")
public final class FsyncCommand extends Benchmark {
    @Override
    protected void validate() {
        // It has no options of its own.
    }

    @Override
    protected List<Table> measure() throws IOException {
        LogNormal fsync = FsyncLatency.measure(directory());
        Sample sample = Sample.EMPTY
                .labeled("operation", "fsync")
                .with(Metric.P50, fsync.medianMillis())
                .with(Metric.P99, fsync.p99());
        return List.of(Table.of("Small sequential writes to a preallocated file.", List.of(sample), List.of()));
    }
}
