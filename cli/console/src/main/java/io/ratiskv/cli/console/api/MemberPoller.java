package io.ratiskv.cli.console.api;

import io.ratiskv.cli.health.Diagnosis;
import io.ratiskv.cli.health.Finding;
import io.ratiskv.cli.health.MemberReport;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.health.Scrape;
import io.ratiskv.cli.health.ScrapeInterval;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.PermissionDeniedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Collects the state and recent load of the members, computing rates from the previous poll. Thread-safe; blocks. */
public final class MemberPoller {
    /** A hung member must not delay the statistics of the others. */
    private static final Duration ANSWER_TIME = Duration.ofMillis(1_500);

    /** Before an outage is reported. On a busy machine, opening the connections alone takes seconds. */
    private static final Duration OUTAGE_TIME = Duration.ofSeconds(10);

    /** Only members that have just responded are asked for their metrics, so a late response is merely slow. */
    private static final Duration SCRAPE_TIME = Duration.ofSeconds(5);

    /** Metrics are some hundred KiB of text, and cost a member milliseconds. */
    private static final Duration SCRAPE_EVERY = Duration.ofSeconds(5);

    /** Each rejected request is recorded in the members' audit logs. */
    static final Duration AFTER_DENIAL = Duration.ofMinutes(10);

    /**
     * The state of all members at one time.
     *
     * @param pulses the load of the members that have responded twice, by endpoint
     * @param scrapes the newest metrics, by endpoint
     * @param elections newest first
     */
    record ClusterState(
            List<MemberView> members,
            Map<String, ScrapeInterval> pulses,
            Map<String, Scrape> scrapes,
            List<MemberReport> reports,
            List<Elections.Election> elections) {
        Optional<MemberView> leader() {
            return MemberView.leader(members);
        }

        Optional<ScrapeInterval> pulse(MemberView member) {
            return Optional.ofNullable(pulses.get(member.endpoint()));
        }
    }

    private record Timed(Scrape scrape, long nanos) {}

    private final KvClient db;
    private final List<String> endpoints;
    private final Map<String, Timed> before = new HashMap<>();
    private final Map<String, Timed> newest = new HashMap<>();
    private final Elections elections;
    private final RecentFindings examinations;
    private long scrapeAtNanos = System.nanoTime();
    private boolean isDenied;

    MemberPoller(KvClient db, List<String> endpoints, Elections elections) {
        this.db = db;
        this.endpoints = endpoints;
        this.elections = elections;
        this.examinations = new RecentFindings(db, System::nanoTime);
    }

    /** Returns what {@code kvctl doctor} reports to this user, most severe first. */
    List<Finding> findings(ClusterState state) {
        return Diagnosis.of(
                        state.members(),
                        state.reports(),
                        leader -> examinations.get(leader, state.reports(), ANSWER_TIME))
                .findings();
    }

    /** @throws PermissionDeniedException if the members reject this user, which would otherwise look like an outage */
    synchronized ClusterState poll() {
        List<MemberView> views = MemberView.ask(db, endpoints, ANSWER_TIME);
        if (looksLikeOutage(views) && views.stream().anyMatch(MemberView::isLate)) {
            views = MemberView.ask(db, endpoints, OUTAGE_TIME);
        }
        if (views.stream().allMatch(view -> view.status().isEmpty())) {
            views.stream().filter(MemberView::isDenied).findFirst().ifPresent(refusing -> {
                throw new PermissionDeniedException(refusing.problem(), null).initDetail(refusing.detail());
            });
        }
        long nowNanos = System.nanoTime();
        if (nowNanos - scrapeAtNanos >= 0) {
            scrape(views);
            scrapeAtNanos = nowNanos + (isDenied ? AFTER_DENIAL : SCRAPE_EVERY).toNanos();
        }
        MemberView.leader(views)
                .flatMap(MemberView::status)
                .ifPresent(now -> elections.leads(now.memberId(), now.term()));
        Map<String, Scrape> scrapes = new LinkedHashMap<>();
        Map<String, ScrapeInterval> pulses = new LinkedHashMap<>();
        List<MemberReport> reports = new ArrayList<>();
        for (MemberView view : views) {
            Timed now = newest.get(view.endpoint());
            Scrape scrape = now == null ? Scrape.NONE : now.scrape();
            scrapes.put(view.endpoint(), scrape);
            pulse(before.get(view.endpoint()), now).ifPresent(pulse -> pulses.put(view.endpoint(), pulse));
            reports.add(MemberReport.of(view, view.endpoint(), scrape));
        }
        return new ClusterState(views, pulses, scrapes, reports, elections.newestFirst());
    }

    private static boolean looksLikeOutage(List<MemberView> views) {
        long responding =
                views.stream().filter(view -> view.status().isPresent()).count();
        return MemberView.leader(views).isEmpty() || 2 * responding <= views.size();
    }

    private static Optional<ScrapeInterval> pulse(@Nullable Timed before, @Nullable Timed now) {
        return before == null
                        || now == null
                        || before.scrape().metrics().isEmpty()
                        || now.scrape().metrics().isEmpty()
                ? Optional.empty()
                : Optional.of(new ScrapeInterval(
                        before.scrape().metrics().get(),
                        now.scrape().metrics().get(),
                        (now.nanos() - before.nanos()) / 1e9));
    }

    private void scrape(List<MemberView> views) {
        isDenied = false;
        before.clear();
        before.putAll(newest);
        newest.clear();
        Map<String, CompletableFuture<Timed>> answers = new LinkedHashMap<>();
        for (MemberView view : views) {
            if (view.status().isPresent()) {
                long askedNanos = System.nanoTime();
                double askedSeconds = System.currentTimeMillis() / 1000.0;
                answers.put(
                        view.endpoint(),
                        db.async().admin().figures(view.endpoint()).thenApply(figures -> {
                            long nanos = System.nanoTime();
                            return new Timed(scrape(figures, askedSeconds, (nanos - askedNanos) / 1e9), nanos);
                        }));
            }
        }
        long endNanos = System.nanoTime() + SCRAPE_TIME.toNanos();
        answers.forEach((endpoint, answer) -> {
            try {
                newest.put(
                        endpoint,
                        answer.orTimeout(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                                .join());
            } catch (CompletionException failed) {
                // An unresponsive member is already reported as a finding.
                isDenied |= failed.getCause() instanceof PermissionDeniedException;
            }
        });
    }

    private static Scrape scrape(MemberFigures figures, double askedSeconds, double tookSeconds) {
        return Scrape.of(figures.metrics(), figures.unready(), askedSeconds, tookSeconds);
    }
}
