package io.ratiskv.cli.command.cluster;

import io.ratiskv.cli.command.common.HttpOptions;
import io.ratiskv.cli.command.common.MemberScraper;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.health.MetricsText;
import io.ratiskv.cli.health.ScrapeInterval;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.KvClient;
import io.ratiskv.protocol.units.Units;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "top",
        description = "Shows live metrics of the members until Ctrl-C: requests per second, 99th percentile"
                + " write and read latency, apply lag, free disk space and connections.",
        footer = {
            "  kvctl top",
            "  kvctl top --interval 5s",
            "  kvctl top --once -o json            measure one interval, for scripts"
        })
public final class TopCommand extends SessionCommand {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /** One scrape of a member's metrics, with its time. */
    private record Sample(MetricsText metrics, long nanos) {}

    private final Map<String, Sample> last = new HashMap<>();

    @Option(names = "--interval", paramLabel = "TIME", description = "Refresh interval. Default: 1s.")
    private Duration interval = Duration.ofSeconds(1);

    @Option(names = "--once", description = "Show one interval and exit.")
    private boolean once;

    @Mixin
    private HttpOptions http = new HttpOptions();

    @Override
    public Integer call() throws InterruptedException, IOException {
        List<String> endpoints = session.endpoints();
        Duration timeout = session.givenOptions().containsKey("--timeout") ? session.timeout() : RESPONSE_TIMEOUT;
        try (KvClient db = session.connect(endpoints, timeout)) {
            MemberScraper members = new MemberScraper(db, session.access(), http, timeout);
            sample(members, MemberView.ask(db, endpoints));
            while (!session.console().out().checkError()) {
                Thread.sleep(interval.toMillis());
                List<MemberView> views = MemberView.ask(db, endpoints);
                List<Row> rows = sample(members, views);
                Output output = session.output(Format.TABLE);
                if (!once && session.console().outIsTerminal()) {
                    session.console().out().print("\033[H\033[J");
                }
                output.all("members", rows, new Row().number("intervalMs", interval.toMillis()));
                session.console().out().flush();
                MemberView.refusals(views).forEach(session.console()::note);
                if (views.stream().allMatch(MemberView::isLate)) {
                    session.console().note("no member responded in time; try a longer --timeout");
                } else if (last.isEmpty()) {
                    session.console()
                            .note("no member has shown its metrics; if roles are enforced, this requires"
                                    + " 'observe', and otherwise 'kvctl doctor' explains why");
                }
                if (once) {
                    return last.isEmpty() ? ExitCode.UNAVAILABLE : ExitCode.OK;
                }
            }
            return ExitCode.OK;
        }
    }

    private List<Row> sample(MemberScraper members, List<MemberView> views) {
        List<String> addresses = members.addresses(views);
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < views.size(); i++) {
            MemberView view = views.get(i);
            Sample before = last.remove(view.endpoint());
            MetricsText metrics = members.metrics(view, addresses.get(i));
            if (!metrics.isEmpty()) {
                last.put(view.endpoint(), new Sample(metrics, System.nanoTime()));
            }
            rows.add(row(view, before, last.get(view.endpoint())));
        }
        return rows;
    }

    private static Row row(MemberView view, @Nullable Sample before, @Nullable Sample now) {
        Row row = RoleColumn.add(new Row().text("member", view.id()), view);
        if (before == null || now == null) {
            return row.text("ops", "-")
                    .text("writes", "-")
                    .text("reads", "-")
                    .text("writeP99", "-")
                    .text("readP99", "-")
                    .text("lag", "-")
                    .text("free", "-")
                    .text("connections", "-")
                    .text("watches", "-");
        }
        ScrapeInterval rates =
                new ScrapeInterval(before.metrics(), now.metrics(), (now.nanos() - before.nanos()) / 1e9);
        rate(row, "ops", rates.perSecond());
        rate(row, "writes", rates.perSecond("write"));
        rate(row, "reads", rates.perSecond("read"));
        time(row, "writeP99", rates.p99Seconds("write"));
        time(row, "readP99", rates.p99Seconds("read"));
        level(row, "lag", rates.level("ratiskv_raft_apply_lag_entries"));
        OptionalDouble free = rates.level("ratiskv_storage_free_disk_bytes");
        if (free.isPresent()) {
            row.number("free", (long) free.getAsDouble(), Units.bytes((long) free.getAsDouble()));
        } else {
            row.text("free", "-");
        }
        level(row, "connections", rates.level("ratiskv_transport_open_connections"));
        level(row, "watches", rates.level("ratiskv_watch_open_watches"));
        return row;
    }

    private static void rate(Row row, String name, double perSecond) {
        row.decimal(name, perSecond, String.format(Locale.ROOT, "%.0f/s", perSecond));
    }

    /** Adds a latency column in milliseconds, which is also the unit in JSON. */
    private static void time(Row row, String name, OptionalDouble seconds) {
        if (seconds.isEmpty()) {
            row.text(name, "-");
        } else if (Double.isInfinite(seconds.getAsDouble())) {
            row.text(name, ">10s");
        } else {
            row.decimal(
                    name,
                    seconds.getAsDouble() * 1000,
                    String.format(Locale.ROOT, "<%.4gms", seconds.getAsDouble() * 1000));
        }
    }

    private static void level(Row row, String name, OptionalDouble value) {
        if (value.isEmpty()) {
            row.text(name, "-");
        } else {
            row.number(name, (long) value.getAsDouble());
        }
    }
}
