package io.ratiskv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.MembershipException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.TlsException;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.WrongClusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that each kind of failure has its exit code and advice. */
final class ProblemReportTest {
    private static final RequestId ID = new RequestId("test", 1, 1, 1);

    @Test
    void an_unchecked_error_about_a_file_is_a_local_problem_with_its_cause() {
        ProblemReport report = ProblemReport.of(new UncheckedIOException(new AccessDeniedException("secret")));

        assertThat(report.exitCode()).isEqualTo(ExitCode.LOCAL);
        assertThat(report.message()).endsWith("secret: permission denied");
    }

    @Test
    void a_failed_membership_change_has_an_unknown_outcome_and_exits_as_rejected() {
        MembershipException failed = new MembershipException("has failed", MembershipException.Reason.FAILED);

        assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(failed.retryable()).isTrue();
        assertThat(ProblemReport.of(failed)).isEqualTo(new ProblemReport(ExitCode.REJECTED, "has failed", ""));
        assertThat(new MembershipException("wait", MembershipException.Reason.IN_PROGRESS).outcome())
                .isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void a_membership_change_without_a_response_exits_as_unavailable_and_suggests_repeating_it() {
        ProblemReport report =
                ProblemReport.of(new UnavailableException("no answer", List.of(), null).ofUnfinishedChange());

        assertThat(report.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(report.next()).contains("repeat the command", "kvctl member list");
    }

    @Test
    void a_tls_failure_during_a_membership_change_keeps_its_exit_code() {
        ProblemReport report = ProblemReport.of(new TlsException("expired").ofUnfinishedChange());

        assertThat(report.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(report.next()).contains("kvctl cert show");
    }

    @Test
    void an_unavailable_cluster_exits_as_unavailable_and_suggests_kvctl_status() {
        ProblemReport report = ProblemReport.of(new UnavailableException("no answer", List.of(), null));
        assertThat(report.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(report.next()).contains("kvctl status", "--timeout").doesNotContain("kvctl up");
    }

    @Test
    void a_revoked_certificate_is_reported_without_the_advice_to_ask_for_a_permission() {
        assertThat(ProblemReport.of(new PermissionDeniedException("ann may not read 'certificate was revoked'", null))
                        .next())
                .contains("role grant");
        assertThat(ProblemReport.of(new PermissionDeniedException("refused", null)
                                .initDetail(ErrorDetail.of(ErrorDetail.Kind.CLIENT_CERTIFICATE, "")))
                        .next())
                .isEmpty();
    }

    @Test
    void an_unknown_write_outcome_is_reported_as_unknown_and_not_as_a_failure() {
        ClientClosedException closed = new ClientClosedException("closed", Outcome.UNKNOWN, ID);
        assertThat(ProblemReport.of(closed).exitCode()).isEqualTo(ExitCode.UNKNOWN);
        ProblemReport report = ProblemReport.of(new OutcomeUnknownException("lost", ID, List.of(), null));
        assertThat(report.exitCode()).isEqualTo(ExitCode.UNKNOWN);
        assertThat(report.message()).startsWith("the outcome of the write is unknown");
        assertThat(report.next()).contains("read the key");
    }

    @Test
    void rejected_requests_exit_as_rejected_and_a_compaction_error_names_the_revision_to_use() {
        ProblemReport compacted = ProblemReport.of(new CompactedException("gone", 17, null));
        assertThat(compacted.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(compacted.next()).endsWith("17");
        assertThat(ProblemReport.of(new FutureRevisionException("not yet", 3, null))
                        .exitCode())
                .isEqualTo(ExitCode.REJECTED);
        assertThat(ProblemReport.of(new TooLargeException("put.value", 1, 2, "too large"))
                        .exitCode())
                .isEqualTo(ExitCode.REJECTED);
    }

    @Test
    void usage_local_and_internal_errors_map_to_their_own_exit_codes() {
        assertThat(ProblemReport.of(new UsageException("no")).exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(ProblemReport.of(new InvalidArgumentException("put.key", "no"))
                        .exitCode())
                .isEqualTo(ExitCode.USAGE);
        ProblemReport tooNew = ProblemReport.of(new ProtocolMismatchException("upgrade the others first"));
        assertThat(tooNew.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(tooNew.next()).contains("kvctl status -o json");
        ProblemReport oldFormat = ProblemReport.of(
                new ProtocolMismatchException("too new").initDetail(ErrorDetail.of(ErrorDetail.Kind.LOG_FORMAT, "")));
        assertThat(oldFormat.next()).contains("kvctl status -o json").doesNotContain("--endpoints");
        assertThat(ProblemReport.of(new WrongClusterException("other")).exitCode())
                .isEqualTo(ExitCode.USAGE);
        assertThat(ProblemReport.of(new IOException("disk")).exitCode()).isEqualTo(ExitCode.LOCAL);
        assertThat(ProblemReport.of(new ClientClosedException("closed", Outcome.NOT_APPLIED, null))
                        .exitCode())
                .isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(ProblemReport.of(new IllegalStateException("bug")).exitCode())
                .isEqualTo(ExitCode.FAULT);
    }
}
