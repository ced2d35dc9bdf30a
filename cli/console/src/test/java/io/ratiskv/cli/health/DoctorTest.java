package io.ratiskv.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.ErrorDetail;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DoctorTest {
    private static final List<String> THREE = List.of("n1", "n2", "n3");
    private static final long GIB = 1L << 30;
    private static final String HEALTHY = """
        ratiskv_storage_free_disk_bytes %d
        ratiskv_storage_total_disk_bytes %d
        ratiskv_storage_required_disk_bytes %d
        ratiskv_storage_quota_bytes %d
        ratiskv_storage_used_bytes 0
        ratis_log_sync_seconds{quantile="0.99"} 0.004
        ratiskv_storage_stalled_state 0.0
        ratiskv_raft_apply_lag_entries 0.0
        ratiskv_raft_failed_snapshots_total 0.0
        process_files_max_files 65536.0
        """.formatted(50 * GIB, 100 * GIB, GIB, 10 * GIB);

    @Test
    void a_healthy_cluster_has_no_findings() {
        assertThat(Doctor.diagnose(List.of(member("n1", true), member("n2", false), member("n3", false))))
                .isEmpty();
    }

    @Test
    void a_member_whose_state_has_not_been_compared_recently_is_reported() {
        String ages = """
            ratiskv_compare_hash_age_seconds{peer="n2"} %d
            ratiskv_compare_hash_age_seconds{peer="n3"} 7200
            ratiskv_compare_rows_age_seconds{peer="n2"} 7200
            ratiskv_compare_rows_age_seconds{peer="n3"} 700000
            """;
        MemberReport leader = exam("n1", true, THREE, HEALTHY + ages.formatted(1), List.of(), 0, 0.01);
        MemberReport outdated = exam("n2", false, THREE, HEALTHY + ages.formatted(9_000), List.of(), 0, 0.01);
        assertThat(sentences(Doctor.diagnose(List.of(leader, outdated, member("n3", false)))))
                .containsExactly(
                        "WARNING n3: its state hash has not been compared with that of another member for 120 minutes",
                        "WARNING n3: its stored rows have not been compared completely for 8 days");
    }

    @Test
    void an_unreachable_member_is_reported_with_its_effect_on_the_quorum() {
        MemberReport gone = silent("connection refused", false);
        List<Finding> findings = Doctor.diagnose(List.of(member("n1", true), member("n2", false), gone));
        assertThat(sentences(findings))
                .containsExactly(
                        "CRITICAL : only 2 of 3 members respond: one more failure stops the cluster",
                        "CRITICAL n3: does not respond at h:7103: connection refused");
    }

    @Test
    void an_address_that_no_member_has_is_not_to_be_restarted() {
        MemberView outdated = new MemberView("h:7", "?", Optional.empty(), "refused", false, false, ErrorDetail.NONE);
        MemberReport report = MemberReport.of(outdated, "", Scrape.NONE);

        assertThat(Doctor.diagnose(List.of(member("n1", true), member("n2", false), member("n3", false), report)))
                .map(Finding::advice)
                .singleElement()
                .asString()
                .contains("remove it from your endpoints");
        assertThat(Doctor.diagnose(List.of(report))).map(Finding::advice).anyMatch(text -> text.contains("restart"));
    }

    @Test
    void a_user_that_the_members_reject_is_not_reported_as_an_outage() {
        MemberView denied = new MemberView("h:7", "?", Optional.empty(), "no user", false, true, ErrorDetail.NONE);

        assertThat(sentences(Doctor.diagnose(List.of(MemberReport.of(denied, "", Scrape.NONE)))))
                .containsExactly("CRITICAL ?: is running at h:7, but the login failed: no user");
    }

    @Test
    void a_member_whose_certificate_has_expired_is_not_reported_as_stopped() {
        MemberReport refused = silent(
                "any text",
                false,
                ErrorDetail.of(ErrorDetail.Kind.MEMBER_CERTIFICATE, "shows a certificate that has expired"));
        assertThat(sentences(Doctor.diagnose(List.of(member("n1", true), member("n2", false), refused))))
                .contains("CRITICAL n3: is running at h:7103, but shows a certificate that has expired");
    }

    @Test
    void expiring_certificates_and_stale_revocation_lists_are_found() {
        MetricsText metrics = MetricsText.parse("""
                ratiskv_certificate_remaining_seconds{file="tls.crt"} -5
                ratiskv_certificate_remaining_seconds{file="ca.crt"} 900000
                ratiskv_certificate_remaining_seconds{file="clients-ca.crt"} NaN
                ratiskv_certificate_revocation_list_remaining_seconds -1
                """);
        assertThat(sentences(CertificateFindings.of("n1", metrics)))
                .containsExactly(
                        "CRITICAL n1: a certificate in the chain of its tls.crt has expired",
                        "WARNING n1: a certificate in the chain of its ca.crt expires in 10 days",
                        "WARNING n1: one of its certificate revocation lists is stale: later revocations are unknown");
    }

    @Test
    void the_thresholds_for_certificates_of_members_and_users_follow_their_lifetime() {
        MetricsText metrics = MetricsText.parse("""
                ratiskv_certificate_remaining_seconds{file="tls.crt"} 28000
                ratiskv_certificate_lifetime_seconds{file="tls.crt"} 86400
                ratiskv_certificate_user_remaining_seconds{user="renewed"} 28000
                ratiskv_certificate_user_lifetime_seconds{user="renewed"} 86400
                ratiskv_certificate_user_remaining_seconds{user="late"} 18000
                ratiskv_certificate_user_lifetime_seconds{user="late"} 86400
                ratiskv_certificate_user_remaining_seconds{user="yearly"} 90000
                ratiskv_certificate_user_lifetime_seconds{user="yearly"} 31536000
                """);
        assertThat(sentences(CertificateFindings.of("n1", metrics)))
                .containsExactly(
                        "WARNING n1: a certificate that user late has presented expires in 5 hours",
                        "CRITICAL n1: a certificate that user yearly has presented expires in 25 hours");
    }

    @Test
    void having_no_leader_is_critical() {
        assertThat(sentences(Doctor.diagnose(List.of(member("n1", false), member("n2", false), member("n3", false)))))
                .containsExactly("CRITICAL : there is no leader: writes and linearizable reads are blocked");
    }

    @Test
    void different_configurations_are_critical_only_without_a_leader() {
        List<String> changed = List.of("n1", "n3", "n4");

        assertThat(sentences(Doctor.diagnose(
                        List.of(member("n3", false), exam("n4", false, changed, HEALTHY, List.of(), 0, 0.01)))))
                .contains("CRITICAL : no leader is known, and a membership change has not reached all members:"
                        + " n3 has [n1, n2, n3], n4 has [n1, n3, n4]");
        assertThat(sentences(Doctor.diagnose(
                        List.of(member("n3", false), exam("n4", true, changed, HEALTHY, List.of(), 0, 0.01)))))
                .contains("WARNING : members report different membership configurations");
    }

    @Test
    void clock_skew_is_reported_only_if_it_exceeds_the_measurement_uncertainty() {
        assertThat(sentences(Doctor.diagnose(List.of(
                        clock("n1", true, 0.1, 0.05), clock("n2", false, -4.2, 0.05), clock("n3", false, 0, 0.05)))))
                .containsExactly("WARNING n1: its clock is 4.3 s ahead of the clock of n2");
        assertThat(Doctor.diagnose(
                        List.of(clock("n1", true, 0.1, 2), clock("n2", false, -1.2, 2), clock("n3", false, 0, 2))))
                .isEmpty();
    }

    @Test
    void slow_and_full_disks_are_distinguished() {
        assertThat(findingsWith("ratis_log_sync_seconds{quantile=\"0.99\"} 0.12"))
                .containsExactly("WARNING n1: its disk is slow: the 99th percentile of fsync is 120 ms");
        assertThat(findingsWith("ratiskv_storage_free_disk_bytes " + GIB / 2))
                .containsExactly(
                        "CRITICAL n1: its disk is full: 512 MiB of 102400 MiB are free, less than 1024 MiB; writes that"
                                + " add data are rejected");
        assertThat(findingsWith("ratiskv_storage_free_disk_bytes " + 5 * GIB))
                .containsExactly("WARNING n1: its disk is nearly full: 5120 MiB of 102400 MiB are free");
        assertThat(findingsWith("ratiskv_storage_free_disk_bytes " + GIB))
                .singleElement()
                .asString()
                .endsWith("it counts as full below 1024 MiB (storage.min-free-bytes)");
    }

    @Test
    void deletes_are_not_recommended_for_a_critical_disk() {
        String metrics = worse("ratiskv_storage_free_disk_bytes 0", "ratiskv_storage_critical_disk_bytes 1000");
        MemberReport full = exam("n1", true, THREE, metrics, List.of(), 0, 0);

        assertThat(Doctor.diagnose(List.of(full, member("n2", false), member("n3", false))))
                .singleElement()
                .asString()
                .contains("free space on its disk", "stop or remove")
                .doesNotContain("delete keys");
    }

    @Test
    void a_slow_disk_is_reported_with_the_resulting_write_rate_of_a_sequential_client() {
        // fsyncs that all take 50 ms, and 0.12 ms of threads
        assertThat(findingsWith(
                        "ratis_log_sync_seconds{quantile=\"0.5\"} 0.0501",
                        "ratis_log_sync_seconds{quantile=\"0.99\"} 0.0501"))
                .containsExactly(
                        "WARNING n1: its disk is slow: the 99th percentile of fsync is 50 ms; while it is the leader, this"
                                + " limits a sequential client to 20 writes per second");
    }

    @Test
    void overload_is_reported_with_the_estimated_write_capacity_of_the_machine() {
        assertThat(findingsWith(
                        "ratiskv_transport_refused_requests_total{code=\"OVERLOADED\"} 7",
                        "system_cpu_count 2.0",
                        "ratiskv_raft_ready_leader_state 1.0"))
                .singleElement()
                .asString()
                .matches(
                        "NOTE n1: has rejected 7 requests because of overload since it started; its 2 cores can handle about"
                                + " [0-9]{2,3},000 writes per second");
    }

    @Test
    void a_follower_with_a_full_disk_is_reported_to_reject_writes_only_as_leader() {
        MemberReport full =
                exam("n2", false, THREE, worse("ratiskv_storage_free_disk_bytes " + GIB / 2), List.of(), 0, 0);
        assertThat(sentences(Doctor.diagnose(List.of(member("n1", true), full, member("n3", false)))))
                .singleElement()
                .asString()
                .endsWith("; as leader, it would reject writes that add data");
    }

    @Test
    void an_old_snapshot_is_named_with_the_command_that_takes_a_new_one() {
        MemberReport old =
                exam("n2", false, THREE, worse("ratiskv_raft_unsnapshotted_entries 3000000"), List.of(), 0, 0);
        assertThat(Doctor.diagnose(List.of(member("n1", true), old, member("n3", false))))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.what()).isEqualTo("its snapshot is old: a restart would replay 3000000 entries");
                    assertThat(finding.advice()).contains("'kvctl snapshot take n2'");
                });
    }

    @Test
    void a_member_that_times_out_gets_a_warning_without_advice_to_start_it() {
        MemberReport late = silent("no answer within the deadline", true);
        assertThat(Doctor.diagnose(List.of(member("n1", true), member("n2", false), late)))
                .last()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.WARNING);
                    assertThat(finding.what()).isEqualTo("did not respond in time at h:7103");
                    assertThat(finding.advice()).doesNotContain("start it");
                });
    }

    @Test
    void a_disk_that_hangs_is_distinguished_from_the_network() {
        assertThat(findingsWith("ratiskv_raft_unfinished_log_write_seconds 0.3"))
                .isEmpty();
        assertThat(findingsWith("ratiskv_raft_unfinished_log_write_seconds 12.4"))
                .containsExactly("CRITICAL n1: a write to its log has been pending for 12 s");
    }

    @Test
    void a_quota_is_reported_before_it_is_reached() {
        assertThat(findingsWith("ratiskv_storage_used_bytes " + 7 * GIB)).isEmpty();
        assertThat(findingsWith("ratiskv_storage_used_bytes " + 9 * GIB))
                .containsExactly(
                        "WARNING n1: its database uses 9216 MiB of the 10240 MiB allowed by storage.quota-bytes");
    }

    @Test
    void mixed_versions_are_noticed() {
        MemberReport other = new MemberReport(
                "n2",
                "h:7102",
                true,
                "",
                false,
                false,
                "n1",
                "0.2.0",
                THREE,
                List.of(),
                List.of(),
                "http://h:7302/metrics",
                Optional.of(MetricsText.parse(HEALTHY)),
                List.of(),
                0,
                0,
                "",
                List.of(),
                ErrorDetail.NONE,
                false);
        assertThat(sentences(Doctor.diagnose(List.of(member("n1", true), other, member("n3", false)))))
                .containsExactly("WARNING : members run different versions: 0.1.0, 0.2.0");
    }

    @Test
    void a_member_whose_memory_plan_does_not_fit_is_reported() {
        String metrics = HEALTHY + "ratiskv_member_memory_bytes %d\nratiskv_member_missing_memory_bytes %d\n";

        assertThat(sentences(Doctor.diagnose(List.of(
                        exam("n1", true, THREE, metrics.formatted(GIB, GIB / 4), List.of(), 0, 0),
                        exam("n2", false, THREE, metrics.formatted(GIB, 0), List.of(), 0, 0),
                        member("n3", false)))))
                .containsExactly("NOTE n1: has 1024 MiB of memory, but its heap, buffers and caches can take 1280"
                        + " MiB, so the kernel may kill it under a heavy load");
    }

    @Test
    void a_low_open_file_limit_and_an_even_member_count_are_reported() {
        assertThat(findingsWith("process_files_max_files 1024.0"))
                .containsExactly("WARNING n1: can open only 1024 files: too few for many clients and a large store");
        List<String> two = List.of("n1", "n2");
        assertThat(sentences(Doctor.diagnose(List.of(
                        exam("n1", true, two, HEALTHY, List.of(), 0, 0),
                        exam("n2", false, two, HEALTHY, List.of(), 0, 0)))))
                .containsExactly("WARNING : 2 members tolerate no more failures than 1 would");
    }

    @Test
    void the_reason_why_a_member_is_not_ready_is_reported() {
        MemberReport unready = exam("n1", true, THREE, HEALTHY, List.of("apply-lag: 5000 entries behind"), 0, 0);
        assertThat(sentences(Doctor.diagnose(List.of(unready, member("n2", false), member("n3", false)))))
                .containsExactly("WARNING n1: is not ready: apply-lag: 5000 entries behind");
    }

    @Test
    void metrics_that_belong_to_another_member_are_noted() {
        String ofN2 = HEALTHY + "ratiskv_member_info{member=\"n2\"} 1\n";
        assertThat(sentences(Doctor.diagnose(List.of(
                        member("n1", true),
                        exam("n2", false, THREE, ofN2, List.of(), 0, 0.01),
                        exam("n3", false, THREE, ofN2, List.of(), 0, 0.01)))))
                .singleElement()
                .asString()
                .startsWith("NOTE n3: its metrics were not examined: h:2 serves those of n2");
    }

    @Test
    void a_member_without_metrics_is_only_noted() {
        MemberReport dark = new MemberReport(
                "n1",
                "h:7101",
                true,
                "",
                false,
                true,
                "n1",
                "0.1.0",
                THREE,
                List.of(),
                List.of(),
                "http://h:7301/metrics",
                Optional.empty(),
                List.of(),
                Double.NaN,
                0,
                "",
                List.of(),
                ErrorDetail.NONE,
                false);
        List<Finding> findings = Doctor.diagnose(List.of(dark, member("n2", false), member("n3", false)));
        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Severity.NOTE);
            assertThat(finding.advice()).contains("--http");
        });
    }

    @Test
    void every_finding_has_advice_and_findings_are_sorted_by_severity() {
        MemberReport bad = exam(
                "n1",
                false,
                List.of("n1", "n2", "n3", "n4"),
                worse(
                        "process_files_max_files 10.0",
                        "ratiskv_storage_free_disk_bytes 1",
                        "ratiskv_transport_refused_requests_total{code=\"OVERLOADED\"} 5"),
                List.of("leader: none is known"),
                0,
                0);
        List<Finding> findings = Doctor.diagnose(List.of(bad));
        assertThat(findings)
                .hasSizeGreaterThan(4)
                .allSatisfy(finding -> assertThat(finding.advice()).hasSizeGreaterThan(10));
        assertThat(findings.stream().map(Finding::severity).toList()).isSorted();
    }

    private static List<String> findingsWith(String... lines) {
        MemberReport exam = exam("n1", true, THREE, worse(lines), List.of(), 0, 0);
        return sentences(Doctor.diagnose(List.of(exam, member("n2", false), member("n3", false))));
    }

    /** Returns healthy metrics, with these lines replacing their series. */
    private static String worse(String... lines) {
        List<String> all = new ArrayList<>(HEALTHY.lines().toList());
        Arrays.stream(lines).forEach(line -> {
            String series = line.substring(0, line.lastIndexOf(' ') + 1);
            all.removeIf(known -> known.startsWith(series));
            all.add(line);
        });
        return String.join("\n", all);
    }

    @Test
    void an_older_log_format_is_reported_once_every_member_reads_the_newer_one() {
        assertThat(Doctor.diagnose(List.of(formats("n1", 8, 9), formats("n2", 8, 9), formats("n3", 8, 9))))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.WARNING);
                    assertThat(finding.what())
                            .startsWith("the cluster uses log format 8, and every member reads format 9")
                            .endsWith("one large request can exhaust the memory of all members");
                    assertThat(finding.advice()).contains("raft.log-format=9", "cannot be started afterwards");
                });
    }

    @Test
    void the_risk_of_large_requests_is_reported_from_the_first_upgraded_member_until_format_9_is_active() {
        assertThat(Doctor.diagnose(List.of(formats("n1", 8, 9), formats("n2", 8, 8), formats("n3", 8, 8))))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.what()).contains("until format 9 is active");
                    assertThat(finding.advice()).startsWith("upgrade").doesNotContain("raft.log-format");
                });
        assertThat(Doctor.diagnose(List.of(formats("n1", 9, 9), formats("n2", 9, 9), formats("n3", 9, 9))))
                .isEmpty();
    }

    @Test
    void the_log_format_is_not_reported_during_an_upgrade_or_once_it_is_raised() {
        assertThat(Doctor.diagnose(List.of(formats("n1", 4, 5), formats("n2", 4, 5), member("n3", false))))
                .isEmpty();
        assertThat(Doctor.diagnose(List.of(formats("n1", 5, 5), formats("n2", 5, 5), formats("n3", 4, 5))))
                .isEmpty();
    }

    private static MemberReport formats(String id, int used, int supported) {
        String metrics =
                HEALTHY + "ratiskv_raft_used_log_format " + used + "\nratiskv_raft_supported_log_format " + supported;
        return exam(id, id.equals("n1"), THREE, metrics, List.of(), 0, 0.01);
    }

    private static MemberReport member(String id, boolean leads) {
        return exam(id, leads, THREE, HEALTHY, List.of(), 0, 0.01);
    }

    /** A third member that does not respond. */
    private static MemberReport silent(String why, boolean isLate) {
        return silent(why, isLate, ErrorDetail.NONE);
    }

    private static MemberReport silent(String why, boolean isLate, ErrorDetail detail) {
        return new MemberReport(
                "n3",
                "h:7103",
                false,
                why,
                isLate,
                false,
                "",
                "",
                List.of(),
                List.of(),
                List.of(),
                "http://h:7303/metrics",
                Optional.empty(),
                List.of(),
                Double.NaN,
                0,
                "",
                List.of(),
                detail,
                false);
    }

    private static MemberReport clock(String id, boolean leads, double ahead, double error) {
        return exam(id, leads, THREE, HEALTHY, List.of(), ahead, error);
    }

    private static MemberReport exam(
            String id,
            boolean leads,
            List<String> voters,
            String metrics,
            List<String> unready,
            double ahead,
            double error) {
        return new MemberReport(
                id,
                "h:1",
                true,
                "",
                false,
                leads,
                leads ? id : "",
                "0.1.0",
                voters,
                List.of(),
                List.of(),
                "h:2",
                Optional.of(MetricsText.parse(metrics)),
                unready,
                ahead,
                error,
                "",
                List.of(),
                ErrorDetail.NONE,
                false);
    }

    private static List<String> sentences(List<Finding> findings) {
        return findings.stream()
                .map(finding -> finding.severity() + " " + finding.member() + ": " + finding.what())
                .toList();
    }
}
