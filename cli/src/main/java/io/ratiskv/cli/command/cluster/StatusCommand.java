package io.ratiskv.cli.command.cluster;

import io.ratiskv.cli.command.common.GapJson;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.History;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.MemberSpace;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.protocol.units.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description =
                "Shows each member's role, term, applied log index, storage used, free disk space and cluster history, and"
                        + " the gaps that restores have left. Exits with 1 if a member does not respond, there is no"
                        + " leader or two clusters have one name, and with 3 if no member responds.",
        footer = {
            "  kvctl status",
            "  kvctl status --watch                refresh every second until Ctrl-C",
            "  kvctl status --watch 5s",
            "  kvctl status -o json | jq -r '.members[] | select(.role==\"leader\").member'"
        })
public final class StatusCommand extends SessionCommand {
    /** With --watch, an unresponsive member must not delay the refresh for long. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    @Option(
            names = "--watch",
            arity = "0..1",
            fallbackValue = "1s",
            paramLabel = "TIME",
            description = "Refresh at this interval until Ctrl-C. Default interval: 1s.")
    private @Nullable Duration watch;

    @Override
    public Integer call() throws InterruptedException {
        List<String> endpoints = session.endpoints();
        Duration timeout = watch != null && session.timeout().compareTo(RESPONSE_TIMEOUT) > 0
                ? RESPONSE_TIMEOUT
                : session.timeout();
        try (KvClient db = session.connect(endpoints, timeout)) {
            if (watch == null) {
                return show(MemberView.ask(db, endpoints));
            }
            while (!session.console().out().checkError()) {
                List<MemberView> views = MemberView.ask(db, endpoints);
                if (session.console().outIsTerminal()) {
                    // Move the cursor home and clear below it, which flickers less than clearing the screen first.
                    session.console().out().print("\033[H\033[J");
                }
                show(views);
                session.console().out().flush();
                Thread.sleep(watch.toMillis());
            }
            return ExitCode.OK;
        }
    }

    private int show(List<MemberView> views) {
        Output output = session.output(Format.TABLE);
        long commit = views.stream()
                .mapToLong(view -> view.status().map(MemberStatus::commitIndex).orElse(0L))
                .max()
                .orElse(0);
        List<Row> rows = new ArrayList<>();
        boolean json = output.format() == Format.JSON;
        for (MemberView view : views) {
            Row row = row(view, commit)
                    .text("history", historyOf(view).id(), shown(historyOf(view).id()));
            rows.add(
                    json
                            ? row.text(
                                            "version",
                                            view.status()
                                                    .map(MemberStatus::version)
                                                    .orElse(""))
                                    .text("answer", view.answer())
                            : row);
        }
        Optional<MemberView> leader = MemberView.leader(views);
        History history = leader.or(() -> views.stream()
                        .max(Comparator.comparingInt(
                                view -> historyOf(view).gaps().size())))
                .map(StatusCommand::historyOf)
                .orElse(History.UNKNOWN);
        boolean twoClusters = ClusterNotes.twoClusters(views).isPresent();
        output.all(
                "members",
                rows,
                new Row()
                        .text("leader", leader.map(MemberView::id).orElse(""))
                        .text("history", history.id())
                        .json(
                                "gaps",
                                new JsonValue.Array(
                                        history.gaps().stream().map(GapJson::of).toList()))
                        .flag("twoClusters", twoClusters));
        if (!json) {
            history.gaps().forEach(gap -> session.console().note(describe(gap)));
        }
        boolean local = session.clusterDirectory(null)
                .read()
                .filter(layout -> layout.endpoints().equals(session.endpoints()))
                .isPresent();
        ClusterNotes.explainTimeouts(session, views);
        ClusterNotes.of(views, local).forEach(session.console()::note);
        if (views.stream().allMatch(view -> view.status().isEmpty())) {
            return ExitCode.UNAVAILABLE;
        }
        boolean allRespond = views.stream().allMatch(view -> view.status().isPresent());
        return allRespond && leader.isPresent() && !twoClusters ? ExitCode.OK : ExitCode.NO;
    }

    private static History historyOf(MemberView view) {
        return view.status().map(MemberStatus::history).orElse(History.UNKNOWN);
    }

    private static String shown(String historyId) {
        return historyId.isEmpty() ? "-" : historyId;
    }

    private static String describe(History.Gap gap) {
        return "restored" + gap.resumed().map(time -> " at " + time).orElse("") + " from cluster " + gap.clusterId()
                + (gap.historyId().isEmpty() ? "" : ", history " + gap.historyId()) + ", up to revision "
                + gap.lastRevision()
                + gap.lastWrite().map(time -> " of " + time).orElse("");
    }

    private static Row row(MemberView view, long commit) {
        String name = view.status().map(MemberStatus::memberId).orElse(view.id());
        Row row = new Row().text("member", name).text("endpoint", view.endpoint());
        if (view.status().isEmpty()) {
            return RoleColumn.add(row, view)
                    .text("term", "-")
                    .text("applied", "-")
                    .text("lag", "-")
                    .text("revision", "-")
                    .text("keys", "-")
                    .text("store", "-")
                    .text("quota", "-")
                    .text("free", "-")
                    .text("space", "-")
                    .text("uptime", "-");
        }
        MemberStatus status = view.status().get();
        MemberSpace space = status.space();
        return RoleColumn.add(row, view)
                .number("term", status.term())
                .number("applied", status.appliedIndex())
                .number("lag", Math.max(0, commit - status.appliedIndex()))
                .number("revision", status.revision())
                .number("keys", status.keysEstimate())
                .number("store", status.storeBytes(), Units.bytes(status.storeBytes()))
                .number("quota", space.quotaBytes(), share(space.usedBytes(), space.quotaBytes()))
                .number("free", space.freeDiskBytes(), Units.bytes(space.freeDiskBytes()))
                .text("space", space.level().name().toLowerCase(Locale.ROOT))
                .number("uptime", status.uptime().toMillis(), Units.time(status.uptime()));
    }

    private static String share(long usedBytes, long quotaBytes) {
        return quotaBytes == 0
                ? "none"
                : Math.round(100.0 * usedBytes / quotaBytes) + "% of " + Units.bytes(quotaBytes);
    }
}
