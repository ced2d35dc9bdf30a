package io.ratiskv.cli.command.common;

import io.ratiskv.cli.health.MemberPages;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.health.MetricsText;
import io.ratiskv.cli.health.Scrape;
import io.ratiskv.cli.session.Access;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.PermissionDeniedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reads the metrics and the readiness of members. It asks on the client port, because network policies and firewalls
 * often close the HTTP ports. These are the fallback: a busy member has its metrics only there, and one that accepts
 * plaintext serves them there without a grant. {@code --http} selects them instead, except for a user with a password
 * or a token, which they do not accept.
 */
public final class MemberScraper {
    private static final String FAILED_CHECK = "[-] ";

    private final KvClient db;
    private final HttpOptions http;
    private final MemberPages pages;
    private final boolean usesClientPort;
    private final boolean usesHttp;
    private volatile Optional<PermissionDeniedException> denial = Optional.empty();

    public MemberScraper(KvClient db, Access access, HttpOptions http, Duration timeout) throws IOException {
        this.db = db;
        this.http = http;
        this.pages = MemberPages.of(timeout, access.certificates());
        this.usesHttp = access.login().isEmpty() && access.tokenFile().isEmpty();
        this.usesClientPort = !usesHttp || !http.isGiven();
    }

    public boolean usesHttp() {
        return usesHttp;
    }

    /** Returns the last refusal of a member to give this user its metrics on the client port. */
    public Optional<PermissionDeniedException> denial() {
        return denial;
    }

    /** Returns the HTTP address of each member, in the same order, or its client address if HTTP is not used. */
    public List<String> addresses(List<MemberView> views) {
        return usesHttp
                ? http.of(views, pages)
                : views.stream().map(MemberView::endpoint).toList();
    }

    /** Describes where the metrics are requested, for messages. */
    public String location(MemberView view, String address) {
        return usesHttp
                ? (usesClientPort ? view.endpoint() + " or " : "") + pages.url(address, "/metrics")
                : view.endpoint();
    }

    /** Returns no samples if the member does not respond or denies the request, which the caller must report. */
    public MetricsText metrics(MemberView view, String address) {
        try {
            Optional<MemberFigures> figures = figures(view);
            return MetricsText.parse(figures.isPresent() ? figures.get().metrics() : page(address, "/metrics"));
        } catch (IOException unavailable) {
            return MetricsText.parse("");
        }
    }

    /** Like {@link #metrics}, with the readiness and the offset of the member's clock. */
    public Scrape scrape(MemberView view, String address) {
        long asked = System.nanoTime();
        double before = System.currentTimeMillis() / 1000.0;
        Optional<MemberFigures> figures = figures(view);
        double waited = (System.nanoTime() - asked) / 1e9;
        if (figures.isPresent()) {
            return Scrape.of(figures.get().metrics(), figures.get().unready(), before, waited);
        }
        try {
            String metrics = page(address, "/metrics");
            double took = (System.nanoTime() - asked) / 1e9 - waited;
            return Scrape.of(metrics, unready(page(address, "/readyz")), before + waited, took);
        } catch (IOException unavailable) {
            return Scrape.NONE;
        }
    }

    /** Returns empty if the HTTP port must be asked, or if there is no response. */
    private Optional<MemberFigures> figures(MemberView view) {
        // Without a status, another request would wait for the whole timeout again.
        if (!usesClientPort || view.status().isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(db.admin().figures(view.endpoint()))
                    .filter(figures -> !usesHttp || !figures.metrics().isEmpty());
        } catch (PermissionDeniedException denied) {
            denial = Optional.of(denied);
            return Optional.empty();
        } catch (KvException unavailable) {
            return Optional.empty();
        }
    }

    private String page(String address, String path) throws IOException {
        return usesHttp ? pages.get(address, path) : "";
    }

    private static List<String> unready(String page) {
        return page.lines()
                .filter(line -> line.startsWith(FAILED_CHECK))
                .map(line -> line.substring(FAILED_CHECK.length()))
                .toList();
    }
}
