package io.ratiskv.transactions;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.internal.local.BodyResult;
import io.ratiskv.transactions.BranchFinisher.FinishResult;
import io.ratiskv.transactions.internal.database.UnpreparableException;
import io.ratiskv.transactions.internal.jdbc.UnjoinedRequest;
import io.ratiskv.transactions.internal.jta.GlobalEnlistment;
import io.ratiskv.transactions.internal.records.Decision;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the two-phase commit protocol for this process. It prepares the local databases, records the decision for the
 * transactions that this process started, and finishes the local branches. Any branch that it cannot finish is left to
 * a {@link RecoveryWorker}.
 */
final class Coordinator implements AutoCloseable {
    /** The minimum time allowed for recording a decision, even if the transaction is about to time out. */
    private static final Duration DECISION_MIN = Duration.ofSeconds(1);

    private final KvClient store;
    private final Keys keys;
    private final Decisions decisions;
    private final ProcessLease names;
    private final TransactionMaintenance maintenance;
    private final PendingRecordDeleter done;
    private final Parallel databases = new Parallel();

    /** This process's part in one database. */
    private record Part(RecoveryWorker recoveryWorker, GlobalEnlistment branch, BranchName name) {
        Duration timeLeft() {
            return Duration.ofMillis(name.deadlineMillis() - System.currentTimeMillis());
        }
    }

    /** The reason why a part could not be prepared. */
    private record Failure(Part part, Exception reason) {
        /** Whether the part is certainly not prepared. After any other error it may be prepared, or become so. */
        boolean isFinal() {
            return reason instanceof UnpreparableException;
        }
    }

    Coordinator(
            KvClient store,
            Keys keys,
            ProcessLease names,
            TransactionMaintenance maintenance,
            PendingRecordDeleter done) {
        this.store = store;
        this.keys = keys;
        this.decisions = new Decisions(keys);
        this.names = names;
        this.maintenance = maintenance;
        this.done = done;
    }

    /**
     * Commits a transaction that this process started, after its block has returned.
     *
     * @throws TransactionException if it did not commit, or if the outcome is unknown
     */
    void commit(OpenTransaction t) {
        if (!t.store()
                .finish(Duration.ofMillis(t.context().deadlineMillis() - System.currentTimeMillis()), t.result())) {
            t.rollBack("it has timed out, or was interrupted, while it waited for a started read or one of its stages");
        }
        if (t.hasChangesElsewhere()) {
            UnjoinedRequest.refuseWrite().ifPresent(reason -> {
                throw new NotPreparableException("transaction " + t.id() + " is rolled back: " + reason, null);
            });
        }
        List<Part> parts = sealed(t);
        boolean isOnePhase =
                parts.size() <= 1 && t.store().isEmpty() && t.calls().branches().isEmpty();
        if (isOnePhase) {
            parts.forEach(part -> commitOnePhase(t, part));
            t.unconfirmed().clear();
            return;
        }
        // A commit in one phase is a plain JDBC commit, which ignores interrupts.
        refuseIfInterrupted(t);
        checkNotRestored(t.context().id());
        prepare(t, parts);
        List<BranchName> branches = new ArrayList<>(t.calls().branches());
        parts.forEach(part -> branches.add(part.name()));
        long revision = decide(t, parts, branches);
        commit(t, parts, revision);
        awaitOthers(t, parts, branches, revision);
    }

    private static void refuseIfInterrupted(OpenTransaction t) {
        if (t.wasInterrupted()) {
            throw new RolledBackException(
                    "transaction " + t.id() + " is rolled back: its block was interrupted", new InterruptedException());
        }
    }

    /** Only logs a failure, because the transaction has already committed. */
    private void awaitOthers(OpenTransaction t, List<Part> parts, List<BranchName> branches, long revision) {
        try {
            for (Part part : parts) {
                if (isShared(t, part)) {
                    part.recoveryWorker().concludeIfCommitted(t.context().id(), branches, revision);
                }
            }
            if (!maintenance.awaitBranches(t, t.calls().branches(), revision)) {
                Transactions.LOG.log(
                        Level.WARNING,
                        "transaction " + t.id() + " has committed, but another service has not yet committed its part,"
                                + " which readers there do not see until it has");
            }
        } catch (KvException | SQLException e) {
            Transactions.LOG.log(
                    Level.WARNING,
                    "transaction " + t.id() + " has committed, but waiting for the other services to commit failed: "
                            + e.getMessage());
        }
    }

    /**
     * Prepares the local branches of a joined transaction, after its block has returned.
     *
     * @return the branches for the vote; all are prepared, and remain so until the transaction is decided
     */
    List<BranchName> prepare(OpenTransaction t) {
        List<Part> parts = sealed(t);
        if (!parts.isEmpty() || t.hasChangesElsewhere()) {
            refuseIfInterrupted(t);
        }
        prepare(t, parts);
        List<BranchName> branches = new ArrayList<>(t.calls().branches());
        for (Part part : parts) {
            part.recoveryWorker().prepared(part.name());
            part.branch().release();
            branches.add(part.name());
        }
        return branches;
    }

    /** Rolls back what is not prepared, and records an abort so that other services need not wait for the timeout. */
    void abort(OpenTransaction t, String reason) {
        t.branches().values().forEach(GlobalEnlistment::release);
        // A call without a vote may have left branches. A called service leaves them to the root, because a proxy may
        // still repeat its request with success.
        boolean lacksVote = t.context().call().isEmpty() && t.calls().isOpen();
        List<BranchName> others = t.calls().branches();
        if ((lacksVote || !others.isEmpty()) && !t.isDecided()) {
            TransactionId id = t.context().id();
            long now = System.currentTimeMillis();
            store.async()
                    .txn(decisions.abort(id, others, reason, now))
                    .thenCompose(result -> result.succeeded()
                                    || others.isEmpty()
                                    || isCommit(result.get(0).orElseThrow())
                            ? CompletableFuture.completedFuture(result)
                            : store.async()
                                    .txn(decisions.extendAbort(id, result.get(0).orElseThrow(), others, now)))
                    .exceptionally(e -> {
                        Transactions.LOG.log(
                                Level.DEBUG,
                                "could not record the abort of " + t.id()
                                        + "; other services roll back after its timeout",
                                e);
                        return null;
                    });
        }
    }

    /** Ends the work in the databases, and returns the parts to commit. Databases that were only read are omitted. */
    private List<Part> sealed(OpenTransaction t) {
        String refusal = t.isExpired(System.currentTimeMillis()) ? "it has timed out" : t.refusal();
        if (refusal != null) {
            // A retry would be refused again.
            t.branches().forEach((recoveryWorker, branch) -> {
                if (refusal.equals(branch.refusal())) {
                    closeConnections(t, recoveryWorker, branch);
                }
            });
            throw new RolledBackException("transaction " + t.id() + " is rolled back: " + refusal, null);
        }
        t.branches().forEach((recoveryWorker, branch) -> closeConnections(t, recoveryWorker, branch));
        List<Part> parts = new ArrayList<>();
        for (Map.Entry<RecoveryWorker, GlobalEnlistment> used : t.branches().entrySet()) {
            try {
                if (used.getValue().seal()) {
                    parts.add(new Part(used.getKey(), used.getValue(), t.branchName(used.getKey())));
                } else {
                    used.getValue().release();
                }
            } catch (SQLException e) {
                throw refused(t, used.getKey(), e);
            }
        }
        if (!parts.isEmpty() || t.hasChangesElsewhere()) {
            BodyResult.failure(t.result()).ifPresent(failure -> {
                throw new RolledBackException(
                        "transaction " + t.id() + " is rolled back: its block has returned a failed future", failure);
            });
        }
        if (parts.size() + t.calls().branches().size() > RemoteCalls.BRANCHES_MAX) {
            throw new RolledBackException(
                    "transaction " + t.id() + " is rolled back: it has changed more than " + RemoteCalls.BRANCHES_MAX
                            + " databases",
                    null);
        }
        for (Part part : parts) {
            if (part.recoveryWorker().lateBranches().isFull()) {
                throw new RolledBackException(
                        "transaction " + t.id() + " is rolled back: " + LateBranches.WAITING_MAX + " earlier ones have"
                                + " not ended in database '" + part.name().database() + "'; see 'kvctl tx list'",
                        null);
            }
            t.unconfirmed().add(part.recoveryWorker());
        }
        return parts;
    }

    private static void closeConnections(OpenTransaction t, RecoveryWorker recoveryWorker, GlobalEnlistment branch) {
        String refusal;
        try {
            refusal = branch.closeConnections();
        } catch (SQLException e) {
            throw refused(t, recoveryWorker, e);
        }
        if (refusal != null) {
            throw new NotPreparableException(
                    "transaction " + t.id() + " is rolled back: database '" + recoveryWorker.database() + "': "
                            + refusal,
                    null);
        }
    }

    private static RolledBackException refused(OpenTransaction t, RecoveryWorker recoveryWorker, Exception e) {
        return new RolledBackException(
                "transaction " + t.id() + " is rolled back: database '" + recoveryWorker.database() + "': "
                        + e.getMessage(),
                e);
    }

    /** Commits in one phase: if only one database is involved, its own commit is the decision. */
    private void commitOnePhase(OpenTransaction t, Part part) {
        try {
            part.branch().commit(part.timeLeft());
        } catch (UnpreparableException e) {
            throw new NotPreparableException(
                    "transaction " + t.id() + " is rolled back: " + e.getMessage(), e.getCause());
        } catch (SQLException e) {
            part.branch().release();
            if (part.recoveryWorker().database().isRejection(e)) {
                throw refused(t, part.recoveryWorker(), e);
            }
            boolean hasCommitted;
            try {
                hasCommitted =
                        part.recoveryWorker().database().resolve(part.name().toString());
            } catch (SQLException again) {
                e.addSuppressed(again);
                throw new DecisionUnknownException(
                        "it is unknown whether database '"
                                + part.recoveryWorker().database() + "' has committed transaction " + t.id() + ": "
                                + e.getMessage(),
                        part.name().toString(),
                        e);
            }
            if (!hasCommitted) {
                throw refused(t, part.recoveryWorker(), e);
            }
        }
        part.branch().release();
    }

    /** Prepares all parts. If one fails, this records an abort in the store and then rolls back the others. */
    private void prepare(OpenTransaction t, List<Part> parts) {
        List<Failure> failures = databases.map(parts, Coordinator::prepare).stream()
                .flatMap(Optional::stream)
                .toList();
        if (failures.isEmpty()) {
            return;
        }
        List<Failure> unpreparable = failures.stream().filter(Failure::isFinal).toList();
        List<Part> rest = new ArrayList<>(parts);
        unpreparable.forEach(failure -> rest.remove(failure.part()));
        Failure first = unpreparable.isEmpty() ? failures.get(0) : unpreparable.get(0);
        String reason = String.valueOf(first.reason().getMessage());
        rollBack(t, rest, reason);
        if (first.isFinal()) {
            throw new NotPreparableException(
                    "transaction " + t.id() + " is rolled back: " + reason,
                    first.reason().getCause());
        }
        throw refused(t, first.part().recoveryWorker(), first.reason());
    }

    private static Optional<Failure> prepare(Part part) {
        String name = part.name().toString();
        try {
            part.branch().prepare(part.timeLeft());
        } catch (UnpreparableException e) {
            return Optional.of(new Failure(part, e));
        } catch (SQLException e) {
            // The driver may report a failure although the branch is prepared, so check the database's own list.
            try {
                if (!part.recoveryWorker()
                        .finisher()
                        .isPreparedDespite(e, part.branch().sealed(), name)) {
                    return Optional.of(new Failure(part, e));
                }
            } catch (SQLException again) {
                e.addSuppressed(again);
                return Optional.of(new Failure(part, e));
            }
        }
        return Optional.empty();
    }

    /** Records an abort, and then rolls back the prepared branches. What fails now is left to recovery. */
    private void rollBack(OpenTransaction t, List<Part> prepared, String reason) {
        if (prepared.isEmpty()) {
            return;
        }
        try {
            if (recordAbort(t, reason)) {
                finish(prepared, false);
            }
        } catch (KvException e) {
            Transactions.LOG.log(
                    Level.WARNING,
                    "transaction " + t.id() + " is rolled back, but its databases hold locks until the store responds: "
                            + e.getMessage());
        }
    }

    /** Returns whether this process's branches may be rolled back. */
    private boolean recordAbort(OpenTransaction t, String reason) {
        TransactionId id = t.context().id();
        try {
            TxnResult result = store.txn(decisions.abort(id, t.calls().branches(), reason, System.currentTimeMillis()));
            if (result.succeeded()) {
                t.decided();
            }
            return result.succeeded() || !isCommit(result.get(0).orElseThrow());
        } catch (OutOfSpaceException noRoomForTheDecision) {
            // A commit must name its branches. This process has not made one and will not pass their names on.
            return true;
        }
    }

    private static boolean isCommit(KeyValue decision) {
        return Decisions.decision(decision).getOutcome() == Decision.Outcome.COMMIT;
    }

    /** Returns the revision of the decision to commit; throws if there is none. */
    private long decide(OpenTransaction t, List<Part> parts, List<BranchName> branches) {
        TransactionId id = t.context().id();
        Duration left = Duration.ofMillis(t.context().deadlineMillis() - System.currentTimeMillis());
        TxnResult response;
        try {
            response = store.withDeadline(left.compareTo(DECISION_MIN) < 0 ? DECISION_MIN : left)
                    .txn(decisions.commit(
                            id, branches, t.store().compares(), t.store().operations(), System.currentTimeMillis()));
        } catch (KvException e) {
            if (e.outcome() == Outcome.NOT_APPLIED) {
                rollBack(t, parts, String.valueOf(e.getMessage()));
                throw new RolledBackException("transaction " + id + " is rolled back: " + e.getMessage(), e);
            }
            return resolveDecision(t, parts, e);
        }
        t.decided();
        if (response.succeeded()) {
            return response.revision();
        }
        finish(parts, false);
        throw new RolledBackException("transaction " + id + " is rolled back: " + reasonForAbort(t, response), null);
    }

    /** A restore can bring back this process's key, and lose an abort that was recorded after its lease had expired. */
    private void checkNotRestored(TransactionId id) {
        try {
            if (names.isCurrent(id) || Gaps.after(store.admin().history(), id).isEmpty()) {
                return;
            }
        } catch (KvException e) {
            throw new RolledBackException("transaction " + id + " is rolled back: " + e.getMessage(), e);
        }
        throw new RolledBackException("transaction " + id + " is rolled back: the store was restored", null);
    }

    /**
     * Determines the outcome after the response to the commit request was lost. The first decision wins, so an attempt
     * to abort either takes effect or returns the existing decision.
     */
    private long resolveDecision(OpenTransaction t, List<Part> parts, KvException lost) {
        TransactionId id = t.context().id();
        t.decided();
        maintenance.unresolved(id, lost);
        TxnResult response;
        try {
            Txn resolve = decisions.resolve(id, t.calls().branches(), System.currentTimeMillis());
            response = Gaps.presume(store, keys, id, resolve)
                    .orElseThrow(() -> new DecisionUnknownException(
                            "it is unknown whether transaction " + id + " has committed, because the store was"
                                    + " restored; 'kvctl tx list' shows its branches if they need an operator",
                            id.toString(),
                            lost));
        } catch (KvException e) {
            lost.addSuppressed(e);
            throw new DecisionUnknownException(
                    "it is unknown whether transaction " + id + " has committed, because the store does not respond: "
                            + lost.getMessage(),
                    id.toString(),
                    lost);
        }
        if (!response.succeeded()) {
            KeyValue decision = response.get(0)
                    .orElseThrow(() -> new DecisionUnknownException(
                            "this process was unresponsive for so long that the decision of transaction " + id
                                    + " may have been deleted; its databases still finish it as it was decided",
                            id.toString(),
                            lost));
            if (isCommit(decision)) {
                return decision.modRevision();
            }
        }
        finish(parts, false);
        throw new RolledBackException("transaction " + id + " is rolled back: " + lost.getMessage(), lost);
    }

    private String reasonForAbort(OpenTransaction t, TxnResult response) {
        TxnResult abort = response.txn(1);
        if (!abort.succeeded()) {
            return Decisions.decision(abort.get(0).orElseThrow()).getReason();
        }
        if (response.get(0).isEmpty()) {
            names.lost(t.context().id());
            return ProcessLease.SILENT;
        }
        try {
            return t.store().conflict();
        } catch (KvException e) {
            return "a key that it had read has changed";
        }
    }

    /** Commits this process's branches. */
    private void commit(OpenTransaction t, List<Part> parts, long revision) {
        List<FinishResult> ended = finish(parts, true);
        List<String> damaged = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            String database = parts.get(i).recoveryWorker().database().name();
            if (ended.get(i) == FinishResult.AGAINST_DECISION) {
                damaged.add(database);
            } else if (ended.get(i) == FinishResult.AS_DECIDED) {
                t.unconfirmed().remove(parts.get(i).recoveryWorker());
                if (!isShared(t, parts.get(i))) {
                    done.done(keys.branches(database, t.context().id()), revision);
                }
            }
        }
        if (!damaged.isEmpty()) {
            throw new DamagedException(
                    "transaction " + t.id() + " has committed, but its branch was rolled back manually in " + damaged,
                    t.id());
        }
    }

    /** Whether a called service has a branch in the same database. */
    private static boolean isShared(OpenTransaction t, Part part) {
        return t.calls().branches().stream()
                .anyMatch(other -> other.database().equals(part.name().database()));
    }

    /** Finishes the branches as decided, each on the session that prepared it. */
    private List<FinishResult> finish(List<Part> parts, boolean commits) {
        return databases.map(parts, part -> finish(part, commits));
    }

    private static FinishResult finish(Part part, boolean commits) {
        try {
            return part.recoveryWorker()
                    .finisher()
                    .finish(part.branch().sealed(), part.name().toString(), commits);
        } catch (SQLException e) {
            Transactions.LOG.log(
                    Level.WARNING,
                    "database '" + part.recoveryWorker().database() + "' does not respond; branch " + part.name()
                            + " will be " + (commits ? "committed" : "rolled back") + " once it does: "
                            + e.getMessage());
            return FinishResult.STILL_PREPARED;
        } finally {
            part.branch().release();
        }
    }

    /** Open transactions can still finish afterwards. */
    @Override
    public void close() {
        databases.close();
    }
}
