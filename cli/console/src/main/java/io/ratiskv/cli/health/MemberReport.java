package io.ratiskv.cli.health;

import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberDifference;
import io.ratiskv.client.MemberRole;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.OtherHistory;
import java.util.List;
import java.util.Optional;

/**
 * The status and metrics that were collected from one member.
 *
 * @param answers whether it responds on its client port
 * @param problem why it does not respond, if so
 * @param isLate whether the request timed out, in which case the member may still be running
 * @param leads whether it reports that it is the leader
 * @param leaderId the leader it knows; empty if there is none or it does not respond
 * @param version its version; empty if unknown
 * @param voters the members in its configuration
 * @param alarms the alarms it reports
 * @param differences the differences between members that it knows of
 * @param http where its metrics were requested; empty if their absence is no finding
 * @param metrics empty if unavailable
 * @param unready the failed checks of its /readyz, as {@code name: detail}
 * @param clockAheadSeconds how far its wall clock is ahead of ours; NaN if unknown
 * @param clockErrorSeconds the uncertainty of that offset
 * @param historyId empty if unknown
 * @param otherHistories the members of other clusters of this name that it has met
 * @param isDenied whether it is running but denied this user's request
 */
public record MemberReport(
        String member,
        String endpoint,
        boolean answers,
        String problem,
        boolean isLate,
        boolean leads,
        String leaderId,
        String version,
        List<String> voters,
        List<String> alarms,
        List<MemberDifference> differences,
        String http,
        Optional<MetricsText> metrics,
        List<String> unready,
        double clockAheadSeconds,
        double clockErrorSeconds,
        String historyId,
        List<OtherHistory> otherHistories,
        ErrorDetail detail,
        boolean isDenied) {
    /**
     * Combines a member's status and scrape.
     *
     * @param http see {@link #http}
     */
    public static MemberReport of(MemberView view, String http, Scrape scrape) {
        Optional<MemberStatus> status = view.status();
        return new MemberReport(
                view.id(),
                view.endpoint(),
                status.isPresent(),
                view.problem(),
                view.isLate(),
                status.map(s -> s.role() == MemberRole.LEADER).orElse(false),
                status.map(MemberStatus::leaderId).orElse(""),
                status.map(MemberStatus::version).orElse(""),
                status.map(s -> s.members().stream().map(Member::id).sorted().toList())
                        .orElse(List.of()),
                status.map(MemberStatus::alarms).orElse(List.of()),
                status.map(MemberStatus::differences).orElse(List.of()),
                http,
                scrape.metrics(),
                scrape.unready(),
                scrape.clockAheadSeconds(),
                scrape.clockErrorSeconds(),
                status.map(s -> s.history().id()).orElse(""),
                status.map(MemberStatus::otherHistories).orElse(List.of()),
                view.detail(),
                view.isDenied());
    }

    /** Returns the member whose metrics were received instead of this one's, if any. */
    public Optional<String> otherSource() {
        // A replacement that has not been admitted is reported as NAME@ENDPOINT.
        return metrics.map(text -> text.label("ratiskv_member_info", "member"))
                .filter(source -> !source.isEmpty() && !(member + "@").startsWith(source + "@"));
    }

    boolean refusesLogin() {
        return isDenied || MemberView.isOfLogin(detail);
    }
}
