package io.ratiskv.cli.command.cluster;

import io.ratiskv.cli.command.common.HttpOptions;
import io.ratiskv.cli.command.common.MemberScraper;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.health.ContentionFindings;
import io.ratiskv.cli.health.Doctor;
import io.ratiskv.cli.health.Finding;
import io.ratiskv.cli.health.GroupFindings;
import io.ratiskv.cli.health.HistoryFindings;
import io.ratiskv.cli.health.MemberReport;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.health.RestrictionFindings;
import io.ratiskv.cli.health.SyncFindings;
import io.ratiskv.cli.health.TransactionFindings;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.KvClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "doctor",
        description = "Diagnoses the cluster and recommends a fix for each problem: unresponsive members, no"
                + " leader, members that differ, full or slow disks, clock skew, mixed versions, unsuitable settings, a"
                + " restore that is not accepted, and"
                + " transactions, sagas, outboxes or table sync jobs that need an operator. Notes name the settings"
                + " with which data can be lost without an error. Exits with 1 if a finding requires action.",
        footer = {
            "  kvctl doctor",
            "  kvctl doctor --http kv-0:7300,kv-1:7300,kv-2:7300",
            "  kvctl doctor -o json | jq '.findings[] | select(.severity==\"critical\")'"
        })
public final class DoctorCommand extends SessionCommand {
    @Mixin
    private HttpOptions http = new HttpOptions();

    @Override
    public Integer call() throws IOException {
        List<String> endpoints = session.endpoints();
        List<MemberReport> reports = new ArrayList<>();
        List<Finding> waiting = new ArrayList<>();
        List<Finding> restrictions = List.of();
        try (KvClient db = session.connect()) {
            List<MemberView> views = MemberView.ask(db, endpoints);
            ClusterNotes.explainTimeouts(session, views);
            MemberScraper scraper = new MemberScraper(db, session.access(), http, session.timeout());
            List<String> addresses = scraper.addresses(views);
            for (int i = 0; i < views.size(); i++) {
                MemberView view = views.get(i);
                String address = addresses.get(i);
                reports.add(MemberReport.of(view, scraper.location(view, address), scraper.scrape(view, address)));
            }
            HistoryFindings.unacceptedRestore(views).ifPresent(waiting::add);
            Optional<MemberReport> leader =
                    reports.stream().filter(MemberReport::leads).findFirst();
            if (leader.isPresent()) {
                waiting.addAll(TransactionFindings.ask(db));
                waiting.addAll(SyncFindings.ask(db));
                waiting.addAll(GroupFindings.ask(db.queues()));
                waiting.addAll(ContentionFindings.ask(db, leader.get()));
                RestrictionFindings checked = RestrictionFindings.ask(db, leader.get(), reports);
                restrictions = checked.found();
                waiting.addAll(checked.notExamined());
            }
        }
        List<Finding> findings = new ArrayList<>(Doctor.diagnose(reports));
        waiting.stream().distinct().forEach(findings::add);
        boolean hasNoProblems = findings.isEmpty();
        findings.addAll(restrictions);
        findings.sort(Comparator.comparing(Finding::severity));
        boolean healthy = findings.stream().allMatch(finding -> finding.severity() == Finding.Severity.NOTE);
        List<String> unread = reports.stream()
                .filter(report ->
                        report.metrics().isEmpty() || report.otherSource().isPresent())
                .map(report -> report.member().equals("?") ? report.endpoint() : report.member())
                .toList();
        show(
                findings,
                new Row()
                        .flag("healthy", healthy)
                        .number("members", reports.size())
                        .number("unread", unread.size()));
        if (!unread.isEmpty()) {
            session.console().note("the diagnosis is incomplete: could not read " + String.join(", ", unread));
        } else if (hasNoProblems) {
            int count = reports.size();
            session.console().note(count + (count == 1 ? " member" : " members") + " examined: no problems found");
        }
        return healthy ? ExitCode.OK : ExitCode.NO;
    }

    private void show(List<Finding> findings, Row summary) {
        Output output = session.output(Format.TABLE);
        List<Row> rows = findings.stream()
                .map(finding -> new Row()
                        .text("severity", finding.severity().name().toLowerCase(Locale.ROOT))
                        .text("member", finding.member().isEmpty() ? "cluster" : finding.member())
                        .text("what", finding.what())
                        .text("do", finding.advice()))
                .toList();
        if (!rows.isEmpty() || output.format() == Format.JSON) {
            output.all("findings", rows, summary);
        }
    }
}
