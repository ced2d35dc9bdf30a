package io.ratiskv.cli.command;

import io.ratiskv.cli.bulk.LoadPlan;
import io.ratiskv.cli.session.UsageException;
import java.time.Duration;
import java.util.UUID;
import picocli.CommandLine.Option;

/** Throughput and timeout options of {@code kvctl load}. */
final class LoadTuning {
    @Option(
            names = "--lanes",
            paramLabel = "N",
            description = "Number of concurrent transactions, 1 to 256. A resumed load keeps its original number."
                    + " Default: 16.")
    private int lanes = LoadPlan.LANES;

    @Option(
            names = "--batch",
            paramLabel = "N",
            description = "Maximum number of rows per transaction. Default: 127, the members' limit.")
    private int batch = LoadPlan.BATCH_ROWS;

    @Option(
            names = "--patience",
            paramLabel = "TIME",
            description = "How long to keep retrying while the cluster is unavailable. Default: 2m.")
    private Duration patience = Duration.ofMinutes(2);

    LoadPlan plan(String id, String source) {
        if (lanes < 1 || lanes > 256) {
            throw new UsageException("--lanes must be 1 to 256, is " + lanes);
        }
        if (batch < 1 || batch > 10_000) {
            throw new UsageException("--batch must be 1 to 10000, is " + batch);
        }
        return new LoadPlan(id, source, lanes, batch, LoadPlan.BATCH_BYTES, patience);
    }

    /** Returns an ID for a load that cannot be resumed: standard input without {@code --load-id}. */
    String randomId() {
        return "once-" + UUID.randomUUID();
    }
}
