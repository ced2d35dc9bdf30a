package io.ratiskv.cli;

import io.ratiskv.cli.archive.ArchiveException;
import io.ratiskv.cli.bulk.LoadException;
import io.ratiskv.cli.cert.CertificateFileException;
import io.ratiskv.cli.etcd.EtcdException;
import io.ratiskv.cli.local.LocalClusterException;
import io.ratiskv.cli.local.RestoreException;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.PartlyDoneException;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.AccessException;
import io.ratiskv.client.BackupException;
import io.ratiskv.client.BackupFileException;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.ErrorDetail.Kind;
import io.ratiskv.client.FenceException;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.NoBindingException;
import io.ratiskv.client.OutOfBoundsException;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QuotaExceededException;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.client.RejectedException;
import io.ratiskv.client.StaleReadException;
import io.ratiskv.client.TlsException;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.WrongClusterException;
import io.ratiskv.protocol.platform.FileErrors;
import io.ratiskv.transactions.saga.SagaException;
import io.ratiskv.transactions.saga.UnknownSagaException;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Maps a failure to an exit code, an error message and advice.
 *
 * @param message what failed
 * @param next what the user can do; empty if the message already says it
 */
record ProblemReport(int exitCode, String message, String next) {

    static ProblemReport of(Throwable failure) {
        if (failure instanceof KvException refused) {
            return ofClient(refused);
        }
        if (failure instanceof PartlyDoneException partly) {
            return new ProblemReport(ExitCode.UNKNOWN, text(failure), partly.next());
        }
        if (failure instanceof UsageException
                || failure instanceof ArchiveException
                || failure instanceof CertificateFileException) {
            return new ProblemReport(ExitCode.USAGE, text(failure), "");
        }
        if (failure instanceof LocalClusterException) {
            return new ProblemReport(ExitCode.LOCAL, text(failure), "");
        }
        if (failure instanceof EtcdException etcd) {
            int code = etcd.retryable() ? ExitCode.UNAVAILABLE : ExitCode.REJECTED;
            return new ProblemReport(code, text(failure), etcd.advice());
        }
        if (failure instanceof LoadException) {
            return new ProblemReport(ExitCode.REJECTED, text(failure), "");
        }
        if (failure instanceof SagaException) {
            int code = failure instanceof UnknownSagaException ? ExitCode.NO : ExitCode.REJECTED;
            return new ProblemReport(code, text(failure), "");
        }
        if (failure instanceof InterruptedException) {
            return new ProblemReport(ExitCode.NO, "interrupted before completion", "");
        }
        boolean isTooNew = RestoreException.isTooNew(failure);
        if (failure instanceof RestoreException refused) {
            int code = refused.isAboutTheFile() ? ExitCode.USAGE : ExitCode.LOCAL;
            return new ProblemReport(code, text(failure), isTooNew ? ArchiveException.UPGRADE : "");
        }
        if (failure instanceof BackupFileException) {
            String ifInvalid = "use another backup; 'kvctl snapshot verify' checks whether one is valid";
            return new ProblemReport(ExitCode.USAGE, text(failure), isTooNew ? ArchiveException.UPGRADE : ifInvalid);
        }
        if (failure instanceof IOException || failure instanceof UncheckedIOException) {
            return new ProblemReport(ExitCode.LOCAL, text(failure), "");
        }
        return ofCrash(failure);
    }

    static ProblemReport ofCrash(Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            return new ProblemReport(
                    ExitCode.FAULT,
                    "out of memory (" + failure.getMessage() + "); the command may be partly done",
                    "give the JVM more heap, for example with KVCTL_JAVA_OPTS=-Xmx2g");
        }
        return new ProblemReport(
                ExitCode.FAULT,
                "kvctl failed: " + failure,
                "this is a bug; run the command again with --verbose and report the output");
    }

    private static ProblemReport ofClient(KvException failure) {
        if (failure.outcome() == Outcome.UNKNOWN && failure instanceof UnavailableException) {
            return new ProblemReport(
                    ExitCode.UNAVAILABLE,
                    text(failure),
                    "repeat the command once 'kvctl status' shows a leader; 'kvctl member list' shows the members");
        }
        // These have an unknown outcome only after a membership change, and keep their exit code and advice.
        boolean isRefusal = failure instanceof RejectedException
                || failure instanceof TlsException
                || failure instanceof WrongClusterException
                || failure instanceof ProtocolMismatchException;
        if (failure.outcome() == Outcome.UNKNOWN && !isRefusal) {
            return new ProblemReport(
                    ExitCode.UNKNOWN,
                    "the outcome of the write is unknown: " + text(failure),
                    "read the key to check before you retry the write");
        }
        if (failure instanceof StaleReadException) {
            return new ProblemReport(
                    ExitCode.UNAVAILABLE, text(failure), "increase --max-age, or read with --consistency linearizable");
        }
        if (failure instanceof QuotaExceededException || failure instanceof RateLimitedException) {
            return new ProblemReport(
                    ExitCode.UNAVAILABLE, text(failure), "'kvctl quota show' lists your quotas and their usage");
        }
        if (failure instanceof OutOfSpaceException) {
            return new ProblemReport(
                    ExitCode.UNAVAILABLE,
                    text(failure),
                    "'kvctl status' shows which member is low on space; see 'A disk is full' in docs/operate/operations.md");
        }
        if (failure instanceof UnavailableException) {
            return new ProblemReport(
                    ExitCode.UNAVAILABLE,
                    text(failure),
                    "'kvctl status' shows which members respond; or try a longer --timeout");
        }
        if (failure instanceof TooLargeException) {
            return new ProblemReport(ExitCode.REJECTED, text(failure), "");
        }
        if (failure instanceof InvalidRequestException) {
            return new ProblemReport(ExitCode.USAGE, text(failure), "");
        }
        if (failure instanceof BackupException refused && refused.retryable()) {
            return new ProblemReport(ExitCode.UNAVAILABLE, text(failure), "");
        }
        if (failure instanceof OutOfBoundsException) {
            return new ProblemReport(ExitCode.NO, text(failure), "");
        }
        if (failure instanceof RejectedException rejected) {
            return new ProblemReport(ExitCode.REJECTED, text(failure), nextAfter(rejected));
        }
        if (failure instanceof WrongClusterException) {
            return new ProblemReport(
                    ExitCode.USAGE,
                    text(failure),
                    "check --endpoints and --cluster-id; nothing was sent to that cluster");
        }
        if (failure instanceof TlsException) {
            return new ProblemReport(
                    ExitCode.USAGE,
                    text(failure),
                    "'kvctl cert show --members' shows the members' certificates; --certificates selects"
                            + " another directory");
        }
        if (failure instanceof ProtocolMismatchException) {
            String versions = "'kvctl status -o json' shows each member's version, and 'kvctl version' shows kvctl's";
            // Only a member that has understood the request names a log format.
            String next = failure.detail().kind() == Kind.LOG_FORMAT ? versions : "check --endpoints; " + versions;
            return new ProblemReport(ExitCode.REJECTED, text(failure), next);
        }
        if (failure instanceof ClientClosedException) {
            return new ProblemReport(ExitCode.UNAVAILABLE, text(failure), "");
        }
        int code = failure.retryable() ? ExitCode.UNAVAILABLE : ExitCode.FAULT;
        return new ProblemReport(code, text(failure), "see the members' logs for details");
    }

    private static String nextAfter(RejectedException rejected) {
        if (rejected instanceof CompactedException compacted) {
            return "the oldest revision that can still be read is " + compacted.oldestRevision();
        }
        if (rejected instanceof PermissionDeniedException) {
            if (rejected.detail().kind() == Kind.CLIENT_CERTIFICATE) {
                return "";
            }
            if (rejected.detail().kind() == Kind.LOGIN_TOKEN) {
                return "check the file of --token-file or KVCTL_TOKEN_FILE; see docs/operate/tokens.md";
            }
            return "authenticate with --certificates DIRECTORY or --user NAME, or ask an administrator for"
                    + " the permission ('kvctl role grant')";
        }
        if (rejected instanceof FutureRevisionException) {
            return "'kvctl status' shows the current revision";
        }
        if (rejected.detail().kind() == ErrorDetail.Kind.RELEASED_FENCE) {
            return "run the write within 'kvctl lock NAME -- COMMAND', with --fence $RATISKV_FENCE";
        }
        if (rejected instanceof FenceException fenced) {
            return fenced.newestToken() == 0
                    ? "the range is protected: write with --fence TOKEN, using the token from 'kvctl lock NAME'"
                    : "the lock has a newer holder: the newest fencing token is " + fenced.newestToken();
        }
        if (rejected instanceof AccessException refused && refused.reason() == AccessException.Reason.NOT_FOUND) {
            return "'kvctl user list' and 'kvctl role list' show the existing users and roles";
        }
        if (rejected instanceof QueueNotFoundException) {
            return "'kvctl queue list' shows the existing queues; 'kvctl queue define' creates one";
        }
        if (rejected instanceof NoBindingException) {
            return "'kvctl topic list' shows the bindings; 'kvctl topic bind' creates one";
        }
        if (rejected instanceof LeaseNotFoundException) {
            return "'kvctl lease list' shows the active leases";
        }
        return "";
    }

    private static String text(Throwable failure) {
        return FileErrors.describe(failure);
    }
}
