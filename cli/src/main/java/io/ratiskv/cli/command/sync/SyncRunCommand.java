package io.ratiskv.cli.command.sync;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ratiskv.cli.command.common.MetricsPort;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.command.common.ShutdownSignal;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.output.RowSink;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.sync.FileJob;
import io.ratiskv.cli.sync.SyncFile;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.RunningJob;
import io.ratiskv.sync.TableSync;
import io.ratiskv.telemetry.SyncMeters;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "run",
        description = "Runs the jobs until Ctrl-C or SIGTERM, and prints each change of their state. They keep retrying"
                + " while a database or the cluster is unavailable. Any number of processes can run the same jobs.",
        footer = {"  kvctl sync run sync.yaml", "  kvctl sync run sync.yaml orders --metrics 9464 -o json"})
final class SyncRunCommand extends SessionCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** A problem can change with each attempt, because it names a row or a duration. */
    private static final Duration SAME_STATE_INTERVAL = Duration.ofSeconds(10);

    /** Below the grace period of {@link ShutdownSignal}. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(7);

    private final Map<String, JobStatus> printed = new HashMap<>();

    @Parameters(index = "0", paramLabel = "FILE", description = SelectedJobs.FILE)
    private Path file = Path.of("");

    @Parameters(index = "1..*", paramLabel = "JOB", description = SelectedJobs.NAMES)
    private List<String> names = List.of();

    @Option(names = "--metrics", paramLabel = "[HOST:]PORT", description = MetricsPort.DESCRIPTION)
    private @Nullable String metrics;

    @Override
    public Integer call() throws IOException, InterruptedException {
        SyncFile read = SelectedJobs.read(session, file);
        List<FileJob> selected = SelectedJobs.select(read.jobs(), file, names);
        InetSocketAddress address = metrics == null ? null : MetricsPort.address(metrics);
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        RowSink out = session.output(Format.SIMPLE).live();
        CountDownLatch ended = new CountDownLatch(1);
        try (ShutdownSignal shutdown = new ShutdownSignal(ended::countDown);
                SelectedJobs pools = new SelectedJobs(session, selected, false);
                KvClient db = session.connect();
                MetricsPort _ = address == null ? null : new MetricsPort(address, registry::scrape);
                TableSync sync = TableSync.of(db, read.definitions())) {
            for (FileJob job : selected) {
                SyncMeters.bind(registry, sync.run(job.job()));
            }
            do {
                sync.jobs().forEach(job -> printIfChanged(out, job.status()));
            } while (!ended.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
            stop(sync.jobs());
            sync.jobs().forEach(job -> printIfChanged(out, job.status()));
            return shutdown.endsWith(ExitCode.OK);
        }
    }

    /** Stops the jobs in parallel, because each can wait for seconds for a server that is down. */
    private static void stop(List<RunningJob> jobs) throws InterruptedException {
        List<Thread> threads = jobs.stream()
                .map(job -> new Thread(job::close, "stop-" + job.job().name()))
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join(STOP_TIMEOUT.toMillis());
        }
    }

    private void printIfChanged(RowSink out, JobStatus now) {
        JobStatus before = printed.get(now.name());
        if (before == null
                || before.state() != now.state()
                || (!before.problem().equals(now.problem())
                        && now.reported().isAfter(before.reported().plus(SAME_STATE_INTERVAL)))) {
            printed.put(now.name(), now);
            Row row = new Row()
                    .text("time", now.reported().truncatedTo(ChronoUnit.SECONDS).toString())
                    .text("job", now.name())
                    .text("state", SyncCommand.word(now.state()));
            out.row(SyncCommand.sentence(row, "problem", now.problem()));
        }
    }
}
