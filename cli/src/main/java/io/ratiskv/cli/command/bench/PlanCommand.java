package io.ratiskv.cli.command.bench;

import io.ratiskv.cli.command.common.HttpOptions;
import io.ratiskv.cli.command.common.MemberScraper;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.health.MetricsText;
import io.ratiskv.cli.health.Observation;
import io.ratiskv.cli.health.ScrapeInterval;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.plan.Plan;
import io.ratiskv.cli.plan.Situation;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.UnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "plan",
        description = {
            "Predicts latency, maximum throughput and its bottleneck, memory and disk usage, and"
                    + " downtime after failures. Omitted options default to typical values or, with --measure,"
                    + " to those of the running cluster. Exits with 1 if the load exceeds the capacity.",
            "",
            "See docs/internals/planning.md for the formulas."
        },
        sortOptions = false,
        footer = {
            "  kvctl plan --writes 20000 --reads 100000 --cores 8",
            "  kvctl plan --round-trip 0.3ms,12ms --fsync 2ms --fsync-p99 20ms",
            "  kvctl plan --measure                     the running cluster",
            "  kvctl plan --measure --members 5         the running cluster, but with five members",
            "  kvctl plan --value-size 4096 -o json | jq .writeP99Ms"
        })
public final class PlanCommand extends SessionCommand {
    private static final Duration WINDOW_MAX = Duration.ofHours(1);

    @Option(names = "--measure", description = "Take the inputs from the metrics of the running cluster.")
    private boolean measure;

    @Option(names = "--for", paramLabel = "TIME", description = "How long to measure. Default: 5s.")
    private Duration window = Duration.ofSeconds(5);

    @Mixin
    private PlanOptions options = new PlanOptions();

    @Option(
            names = "--availability",
            paramLabel = "PERCENT",
            description = "Percentage of the time that a machine and its members are up. Default: 99.9.")
    private double availability = 99.9;

    @Mixin
    private HttpOptions http = new HttpOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!(availability >= 0 && availability <= 100)) {
            throw new UsageException("--availability must be 0 to 100 percent, is " + availability);
        }
        if (window.isZero() || window.compareTo(WINDOW_MAX) > 0) {
            throw new UsageException("--for must be 1ms to 1h");
        }
        options.situation(Situation.USUAL); // Rejects invalid options before measuring.
        Situation situation = options.situation(measure ? measured() : Situation.USUAL);
        PlanReport prediction = new PlanReport(situation, new Plan(situation), availability / 100);
        Output output = session.output(Format.TABLE);
        if (output.format() == Format.JSON) {
            output.one(prediction.document(), "");
        } else {
            output.all("figures", prediction.rows(), new Row());
            session.console().note(prediction.assumptions());
            session.console().note(prediction.processors());
        }
        return prediction.isTooMuch() ? ExitCode.NO : ExitCode.OK;
    }

    private Situation measured() throws IOException, InterruptedException {
        try (KvClient db = session.connect()) {
            return measured(
                    MemberView.ask(db, session.endpoints()),
                    new MemberScraper(db, session.access(), http, session.timeout()));
        }
    }

    private Situation measured(List<MemberView> views, MemberScraper scraper) throws InterruptedException {
        MemberView.refusals(views).forEach(session.console()::note);
        List<String> addresses = scraper.addresses(views);
        List<MetricsText> before = scrape(scraper, views);
        report(scraper, addresses, before);
        long began = System.nanoTime();
        Thread.sleep(window.toMillis());
        double seconds = (System.nanoTime() - began) / 1e9;
        List<MetricsText> after = scrape(scraper, views);
        List<Observation.Observed> members = new ArrayList<>();
        for (int i = 0; i < views.size(); i++) {
            String endpoint = views.get(i).endpoint();
            members.add(new Observation.Observed(
                    views.get(i).id(),
                    endpoint.substring(0, endpoint.lastIndexOf(':')),
                    new ScrapeInterval(before.get(i), after.get(i), seconds)));
        }
        return Observation.of(members, options.diskReadMillis())
                .orElseThrow(() -> new UnavailableException(
                        String.format(
                                Locale.ROOT, "none of the %d members is the leader; see 'kvctl status'", views.size()),
                        List.of(),
                        null));
    }

    /** Reports the members without metrics. They still count as members, with typical values. */
    private void report(MemberScraper scraper, List<String> addresses, List<MetricsText> scraped) {
        List<String> silent = new ArrayList<>();
        for (int i = 0; i < addresses.size(); i++) {
            if (scraped.get(i).isEmpty()) {
                silent.add(addresses.get(i));
            }
        }
        if (silent.size() == addresses.size()) {
            scraper.denial().ifPresent(denied -> {
                throw denied;
            });
            throw new UnavailableException(
                    "no member serves metrics at " + String.join(", ", silent)
                            + (scraper.usesHttp()
                                    ? "; if http.listen is set to other addresses, specify them with --http"
                                    : "")
                            + "; if roles are enforced, this requires 'observe'",
                    List.of(),
                    null);
        }
        silent.forEach(address ->
                session.console().note("no metrics at " + address + ": using typical values for this member"));
    }

    private static List<MetricsText> scrape(MemberScraper scraper, List<MemberView> views) {
        List<String> addresses = scraper.addresses(views);
        List<MetricsText> all = new ArrayList<>();
        for (int i = 0; i < views.size(); i++) {
            all.add(scraper.metrics(views.get(i), addresses.get(i)));
        }
        return all;
    }
}
