package io.ratiskv.cli;

import io.ratiskv.cli.bulk.LoadException;
import io.ratiskv.cli.cert.CertificateFileException;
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
import io.ratiskv.client.FenceException;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.LeaseNotFoundException;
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
import io.ratiskv.transactions.saga.SagaException;
import io.ratiskv.transactions.saga.UnknownSagaException;
import java.io.IOException;

/**
 * The message about a failure for the user, and how the run ends.
 *
 * @param message what is wrong
 * @param next what to do about it; empty if the message has it
 */
record ProblemReport(int exitCode, String message, String next) {

    static ProblemReport of(Throwable failure) {
        if (failure instanceof KvException refused) {
            return ofClient(refused);
        }
        if (failure instanceof PartlyDoneException) {
            return new ProblemReport(ExitCode.UNKNOWN, text(failure), "the same command goes on where it ended");
        }
        if (failure instanceof UsageException || failure instanceof CertificateFileException) {
            return new ProblemReport(ExitCode.USAGE, text(failure), "");
        }
        if (failure instanceof LocalClusterException) {
            return new ProblemReport(ExitCode.LOCAL, text(failure), "");
        }
        if (failure instanceof LoadException) {
            return new ProblemReport(ExitCode.REJECTED, text(failure), "");
        }
        if (failure instanceof SagaException) {
            int code = failure instanceof UnknownSagaException ? ExitCode.NO : ExitCode.REJECTED;
            return new ProblemReport(code, text(failure), "");
        }
        if (failure instanceof InterruptedException) {
            return new ProblemReport(ExitCode.NO, "stopped before it was done", "");
        }
        if (failure instanceof RestoreException refused) {
            return new ProblemReport(refused.isAboutTheFile() ? ExitCode.USAGE : ExitCode.LOCAL, text(failure), "");
        }
        if (failure instanceof BackupFileException) {
            return new ProblemReport(
                    ExitCode.USAGE, text(failure), "use another backup; 'kvctl snapshot verify' finds the good ones");
        }
        if (failure instanceof IOException) {
            return new ProblemReport(ExitCode.LOCAL, text(failure), "");
        }
        return new ProblemReport(
                ExitCode.FAULT,
                "kvctl failed: " + failure,
                "this should not happen; run it again with --verbose and report its output");
    }

    private static ProblemReport ofClient(KvException failure) {
        if (failure.outcome() == Outcome.UNKNOWN) {
            return new ProblemReport(
                    ExitCode.UNKNOWN,
                    "it is not known whether the write happened: " + text(failure),
                    "read the key to see, before you write it again");
        }
        if (failure instanceof StaleReadException) {
            return new ProblemReport(
                    ExitCode.UNAVAILABLE,
                    text(failure),
                    "allow a greater age, or read with --consistency linearizable");
        }
        if (failure instanceof QuotaExceededException || failure instanceof RateLimitedException) {
            return new ProblemReport(
                    ExitCode.UNAVAILABLE, text(failure), "'kvctl quota show' lists your quotas and their usage");
        }
        if (failure instanceof OutOfSpaceException) {
            return new ProblemReport(
                    ExitCode.UNAVAILABLE,
                    text(failure),
                    "'kvctl del' works and gives space back by itself; 'kvctl status' shows who is short of it");
        }
        if (failure instanceof UnavailableException) {
            return new ProblemReport(
                    ExitCode.UNAVAILABLE,
                    text(failure),
                    "'kvctl status' shows which members answer, and what to do; --timeout gives it more time");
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
                    "'kvctl cert show --members' shows what members show; --certificates names another directory");
        }
        if (failure instanceof ProtocolMismatchException) {
            return new ProblemReport(
                    ExitCode.REJECTED,
                    text(failure),
                    "check --endpoints; 'kvctl status -o json' shows which version each member runs, 'kvctl version' that of"
                            + " kvctl");
        }
        if (failure instanceof ClientClosedException) {
            return new ProblemReport(ExitCode.UNAVAILABLE, text(failure), "");
        }
        int code = failure.retryable() ? ExitCode.UNAVAILABLE : ExitCode.FAULT;
        return new ProblemReport(code, text(failure), "the members' logs say more");
    }

    private static String nextAfter(RejectedException rejected) {
        if (rejected instanceof CompactedException compacted) {
            return "the oldest revision that can still be read is " + compacted.oldestRevision();
        }
        if (rejected instanceof PermissionDeniedException) {
            return "--certificates DIRECTORY or --user NAME says who you are; who administers users can let you do more:"
                    + " 'kvctl role grant'";
        }
        if (rejected instanceof FutureRevisionException) {
            return "'kvctl status' shows the newest revision";
        }
        if (rejected instanceof FenceException fenced) {
            return fenced.newestToken() == 0
                    ? "the range is protected: write with --fence TOKEN, as 'kvctl lock NAME' gives it out"
                    : "somebody holds the lock since: the newest fence is " + fenced.newestToken();
        }
        if (rejected instanceof AccessException refused && refused.reason() == AccessException.Reason.NOT_FOUND) {
            return "'kvctl user show' and 'kvctl role show' list what there is";
        }
        if (rejected instanceof QueueNotFoundException) {
            return "'kvctl queue list' shows those that are there; 'kvctl queue define' makes one";
        }
        if (rejected instanceof LeaseNotFoundException) {
            return "'kvctl lease list' shows those that live";
        }
        return "";
    }

    private static String text(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.getClass().getSimpleName() : message;
    }
}
