package io.ratiskv.transactions;

import io.ratiskv.client.History;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.transactions.BranchFinisher.FinishResult;
import io.ratiskv.transactions.RecoveredBranch.State;
import io.ratiskv.transactions.internal.database.Database;
import io.ratiskv.transactions.internal.database.NotOwnerException;
import io.ratiskv.transactions.internal.database.PreparedBranch;
import io.ratiskv.transactions.internal.database.Sessions;
import io.ratiskv.transactions.internal.records.Damage;
import io.ratiskv.transactions.internal.records.Decision;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes one recovery pass over the branches of one database, on one session, and finishes them as the store has
 * decided. Any number of processes may run passes concurrently.
 *
 * <p>A pass first finishes every prepared branch, which needs no lock. Only then does it read the inbox table to
 * determine the outcome of the missing branches, because the table may be locked by a session that waits for a prepared
 * branch.
 */
final class BranchRecovery {
    private static final String OVERDUE = "a prepared branch was found past its deadline";

    /** How long after the deadline the services of another cluster have to finish their branch. */
    private static final long OTHER_CLUSTER_GRACE_MILLIS = Duration.ofMinutes(1).toMillis();

    private final KvClient store;
    private final Namespace namespace;
    private final Keys keys;
    private final Decisions decisions;
    private final Database database;
    private final Connection session;
    private final Consumer<RecoveredBranch> results;
    private final Consumer<Txn> cleanUp;
    private final Map<String, Duration> ages = new HashMap<>();
    private final Map<Long, Boolean> liveProcesses = new HashMap<>();
    private final List<BranchName> inDoubt = new ArrayList<>();
    private @Nullable History history;

    /** A decided transaction's record of pending work, and the results for its branches so far. */
    private static final class Decided {
        final KeyValue pendingRecord;
        final List<String> committing;
        final Set<String> finished = new LinkedHashSet<>();
        /** Branches that this pass could not finish, with the error if there was one. */
        final Map<String, String> unexplained = new LinkedHashMap<>();

        boolean hasRefused;

        Decided(KeyValue pendingRecord) {
            this.pendingRecord = pendingRecord;
            this.committing = Decisions.branches(pendingRecord).getNamesList();
        }
    }

    /**
     * @param results receives each result immediately, so that a later failure in the pass loses none
     * @param cleanUp applies the deletions of records whose work is done; it need not wait for them
     */
    BranchRecovery(
            KvClient store,
            Namespace namespace,
            Database database,
            Connection session,
            Consumer<RecoveredBranch> results,
            Consumer<Txn> cleanUp) {
        this.store = store;
        this.namespace = namespace;
        this.keys = new Keys(namespace);
        this.decisions = new Decisions(keys);
        this.database = database;
        this.session = session;
        this.results = results;
        this.cleanUp = cleanUp;
    }

    /**
     * The prepared branches that carry the database's name. Other names in the same database
     * have records of their own in the store, and their branches must not be touched.
     */
    List<BranchName> prepared() throws SQLException {
        List<BranchName> own = new ArrayList<>();
        for (PreparedBranch branch : database.prepared(session, BranchName.PREFIX)) {
            BranchName.parse(branch.name())
                    .filter(name -> name.database().equals(database.name()))
                    .ifPresent(name -> {
                        own.add(name);
                        ages.put(name.toString(), branch.age());
                    });
        }
        return own;
    }

    /** The age of the oldest branch that {@link #prepared} has returned. */
    Duration oldest() {
        return ages.values().stream().max(Duration::compareTo).orElse(Duration.ZERO);
    }

    /** The database's records of pending work. */
    List<KeyValue> pendingRecords() {
        List<KeyValue> all = new ArrayList<>();
        store.scan(Range.prefix(keys.branches(database.name()))).forEach(all::add);
        return all;
    }

    /**
     * Whether one of the records says that the branch commits. It then does even if it belongs to another group or
     * cluster: the store may have been restored under another name.
     */
    boolean isListed(BranchName branch, List<KeyValue> pendingRecords) {
        String key = keys.branches(branch.database(), branch.transaction());
        return pendingRecords.stream()
                .anyMatch(pendingRecord ->
                        pendingRecord.keyText().equals(key) && Decisions.commits(pendingRecord, branch.toString()));
    }

    /**
     * Whether the branch belongs to this cluster or to one that it was restored from, and a restore may have lost its
     * decision.
     */
    boolean precedesGap(BranchName branch, boolean hasPresentName) {
        boolean hasFormerName = history().gaps().stream()
                .anyMatch(gap -> branch.isOfCluster(ServiceGroup.decider(gap.clusterId(), namespace)));
        return (hasPresentName || hasFormerName)
                && Gaps.after(history(), branch.transaction()).isPresent();
    }

    private History history() {
        if (history == null) {
            history = store.admin().history();
        }
        return history;
    }

    /**
     * Finishes the given prepared branches, and determines the outcome of those that the records name and that are not
     * prepared.
     *
     * @param isDue false for a record that is left to the process that prepared its branches
     */
    void recover(List<BranchName> prepared, List<KeyValue> pendingRecords, Predicate<KeyValue> isDue)
            throws SQLException {
        Map<TransactionId, List<BranchName>> byTransaction = new LinkedHashMap<>();
        prepared.forEach(branch -> byTransaction
                .computeIfAbsent(branch.transaction(), any -> new ArrayList<>())
                .add(branch));
        List<Decided> decided = new ArrayList<>();
        for (KeyValue pendingRecord : pendingRecords) {
            List<BranchName> branches = byTransaction.remove(Keys.idOf(pendingRecord.keyText()));
            if (isDue.test(pendingRecord)) {
                Decided one = finishPrepared(pendingRecord, branches == null ? List.of() : branches);
                one.committing.stream()
                        .filter(name -> branches == null || branches.stream().noneMatch(isNamed(name)))
                        .forEach(name -> one.unexplained.put(name, ""));
                decided.add(one);
            }
        }
        for (List<BranchName> branches : byTransaction.values()) {
            for (BranchName branch : branches) {
                finishWithoutRecord(branch);
            }
        }
        for (Decided one : decided) {
            conclude(one);
        }
    }

    private static Predicate<BranchName> isNamed(String name) {
        return branch -> branch.toString().equals(name);
    }

    /**
     * Finishes branches that this process has just prepared. The record stays while another one that it names is
     * prepared.
     */
    void finish(KeyValue pendingRecord, Collection<BranchName> branches) throws SQLException {
        Decided decided = finishPrepared(pendingRecord, branches);
        // The caller waits for the deletion. Each process looks after its own commit, so the last one sees all of them.
        for (String name : decided.committing) {
            if (branches.stream().noneMatch(isNamed(name))
                    && database.find(session, name) == Database.Found.COMMITTED) {
                decided.finished.add(name);
            }
        }
        conclude(decided);
    }

    /** Reports what {@link #recover} would act on, and changes nothing. */
    void describe(List<BranchName> prepared, List<KeyValue> pendingRecords) throws SQLException {
        for (BranchName branch : prepared) {
            TxnResult known = store.txn(decisions.lookUp(branch.transaction(), database.name()));
            if (known.succeeded()) {
                reportUndecided(branch, reasonToAbort(branch).map(reason -> "can be rolled back: " + reason));
            } else {
                report(branch.toString(), branch.transaction(), commits(known, branch), State.PREPARED, "");
            }
        }
        for (KeyValue pendingRecord : pendingRecords) {
            for (String name : Decisions.branches(pendingRecord).getNamesList()) {
                if (prepared.stream().noneMatch(isNamed(name))) {
                    judge(name, Keys.idOf(pendingRecord.keyText()), true, "");
                }
            }
        }
    }

    private Decided finishPrepared(KeyValue pendingRecord, Collection<BranchName> branches) throws SQLException {
        Decided decided = new Decided(pendingRecord);
        for (BranchName branch : branches) {
            String name = branch.toString();
            boolean commits = decided.committing.contains(name);
            try {
                database.finish(session, name, commits);
                decided.finished.add(name);
                report(name, branch.transaction(), commits, State.FINISHED, "");
            } catch (NotOwnerException e) {
                decided.hasRefused = true;
                report(name, branch.transaction(), commits, State.REFUSED, String.valueOf(e.getMessage()));
            } catch (SQLException e) {
                decided.unexplained.put(name, survivable(e));
            }
        }
        return decided;
    }

    /** Returns the message of an error that concerns only one branch, so that the pass can continue with the others. */
    private String survivable(SQLException e) throws SQLException {
        if (!Sessions.isAlive(session)) {
            throw e;
        }
        return String.valueOf(e.getMessage());
    }

    /** Determines the outcome of the branches that were not finished, and deletes the record if no work remains. */
    private void conclude(Decided decided) throws SQLException {
        TransactionId id = Keys.idOf(decided.pendingRecord.keyText());
        boolean isOver = !decided.hasRefused;
        List<String> damaged = new ArrayList<>();
        for (Map.Entry<String, String> branch : decided.unexplained.entrySet()) {
            String name = branch.getKey();
            FinishResult ended = judge(name, id, decided.committing.contains(name), branch.getValue());
            isOver &= ended != FinishResult.STILL_PREPARED;
            if (ended == FinishResult.AGAINST_DECISION) {
                damaged.add(name);
            }
        }
        isOver &= decided.committing.stream()
                .allMatch(name -> decided.finished.contains(name) || decided.unexplained.containsKey(name));
        if (isOver && damaged.isEmpty()) {
            cleanUp.accept(Decisions.done(decided.pendingRecord.keyText(), decided.pendingRecord.modRevision()));
        } else if (isOver) {
            Damage damage = Damage.newBuilder()
                    .setDatabase(database.name())
                    .addAllBranches(damaged)
                    .setDecided(decided.committing.isEmpty() ? Decision.Outcome.ABORT : Decision.Outcome.COMMIT)
                    .setFoundMs(System.currentTimeMillis())
                    .build();
            store.txn(decisions.damaged(decided.pendingRecord.keyText(), decided.pendingRecord.modRevision(), damage));
        }
    }

    private FinishResult judge(String name, TransactionId id, boolean commits, String error) throws SQLException {
        FinishResult ended = FinishResult.of(database.find(session, name), commits);
        switch (ended) {
            case AS_DECIDED -> report(name, id, commits, State.FINISHED, "");
            case STILL_PREPARED -> report(name, id, commits, State.PREPARED, error);
            case AGAINST_DECISION ->
                report(
                        name,
                        id,
                        commits,
                        State.DAMAGED,
                        (commits ? "rolled back by hand or lost in a failover" : "committed by hand")
                                + ": repair the data, then run 'kvctl tx settle " + id + "'");
        }
        return ended;
    }

    /** Finishes a branch for which the database has no pending work, once its transaction can no longer be running. */
    private void finishWithoutRecord(BranchName branch) throws SQLException {
        Optional<String> reason = reasonToAbort(branch);
        if (reason.isEmpty()) {
            reportUndecided(branch, Optional.empty());
            return;
        }
        Optional<TxnResult> known = presumeAbort(branch.transaction(), reason.get());
        if (known.isPresent()) {
            finishAsKnown(branch, known.get(), reason.get());
        } else {
            report(branch, State.PREPARED, "the store was restored during the recovery; repeat it");
        }
    }

    private void finishAsKnown(BranchName branch, TxnResult known, String reason) throws SQLException {
        if (finishAs(branch, commits(known, branch), reason) && !known.succeeded()) {
            known.get(2).ifPresent(damage -> store.txn(Decisions.repaired(damage, branch.toString())));
        }
    }

    /**
     * Reports a branch of any history if the store has its decision, and with {@code finishes} first finishes it.
     *
     * @return false if the decision is not known
     */
    boolean followDecision(BranchName branch, boolean finishes) throws SQLException {
        TxnResult known = store.txn(decisions.lookUp(branch.transaction(), database.name()));
        if (known.succeeded() || mayBePresumedAfterGap(branch.transaction(), known)) {
            return false;
        }
        String reason = "the store has its decision";
        if (finishes) {
            finishAsKnown(branch, known, reason);
        } else {
            report(branch.toString(), branch.transaction(), commits(known, branch), State.PREPARED, reason);
        }
        return true;
    }

    /** Services of releases before 0.5 record an abort, without pending work, even if the decision lies in a gap. */
    private boolean mayBePresumedAfterGap(TransactionId id, TxnResult known) {
        return known.get(1).isEmpty()
                && known.get(0)
                        .filter(Decisions::isAbort)
                        .flatMap(abort ->
                                Gaps.after(history(), id).filter(gap -> abort.modRevision() > gap.lastRevision()))
                        .isPresent();
    }

    /** Reports a branch that only an operator can finish. */
    void reportInDoubt(BranchName branch, String detail) {
        inDoubt.add(branch);
        report(branch, State.OTHER_CLUSTER, detail);
    }

    /** Reports a branch for which {@link #precedesGap} holds, and whose decision is not known. */
    void reportLost(BranchName branch) {
        reportInDoubt(
                branch,
                "a restore of the store may have lost its decision: run 'kvctl tx recover' with every database");
    }

    /** Whether the services of another cluster should have finished this branch by now. */
    static boolean isAbandoned(BranchName branch) {
        return branch.deadlineMillis() + OTHER_CLUSTER_GRACE_MILLIS < System.currentTimeMillis();
    }

    /** Reports a branch of a cluster that is not among those from which the store descends. */
    void reportOtherCluster(BranchName branch) {
        if (isAbandoned(branch)) {
            inDoubt.add(branch);
        }
        report(
                branch,
                State.OTHER_CLUSTER,
                "group and cluster '" + branch.group() + "' decide it; if that cluster no longer exists, name it with"
                        + " 'kvctl tx recover --former-cluster'");
    }

    /**
     * Records the branches that this pass has found to be in doubt, so that operators see them without access to the
     * database, and deletes the records of those that are no longer prepared.
     */
    void recordDoubts() throws SQLException {
        String prefix = keys.doubts(database.name());
        Set<String> recorded = new LinkedHashSet<>();
        store.scan(Range.prefix(prefix).withKeysOnly())
                .forEach(entry -> recorded.add(entry.keyText().substring(prefix.length())));
        List<String> added = inDoubt.stream()
                .map(BranchName::toString)
                .filter(name -> !recorded.contains(name))
                .toList();
        if (!recorded.isEmpty()) {
            prepared().forEach(branch -> recorded.remove(branch.toString()));
            recorded.forEach(finished -> store.delete(prefix + finished));
        }
        try {
            for (String name : added) {
                Damage.Builder doubt = Damage.newBuilder()
                        .setDatabase(database.name())
                        .addBranches(name)
                        .setFoundMs(System.currentTimeMillis());
                store.put(Put.of(prefix + name, doubt.build().toByteArray()));
            }
        } catch (OutOfSpaceException e) {
            Transactions.LOG.log(Level.DEBUG, "a later pass records the branches in doubt, which were reported", e);
        }
    }

    /** Commits or rolls back a prepared branch, reports the result, and returns whether this call has finished it. */
    boolean finishAs(BranchName branch, boolean commits, String reason) throws SQLException {
        String name = branch.toString();
        TransactionId id = branch.transaction();
        try {
            database.finish(session, name, commits);
        } catch (NotOwnerException e) {
            report(name, id, commits, State.REFUSED, String.valueOf(e.getMessage()));
            return false;
        } catch (SQLException e) {
            String error = survivable(e);
            // Otherwise another process has finished it in the meantime.
            if (database.isPrepared(session, name)) {
                report(name, id, commits, State.PREPARED, error);
            }
            return false;
        }
        report(name, id, commits, State.FINISHED, reason);
        return true;
    }

    private Optional<TxnResult> presumeAbort(TransactionId id, String reason) {
        try {
            return Gaps.presume(
                    store, keys, id, decisions.presumeAbort(id, database.name(), reason, System.currentTimeMillis()));
        } catch (OutOfSpaceException noRoomForTheDecision) {
            return Gaps.presume(store, keys, id, decisions.fenceRoot(id, database.name()));
        }
    }

    private static boolean commits(TxnResult known, BranchName branch) {
        return Decisions.verdict(known, branch)
                .orElseGet(() -> Decisions.commits(known.get(1).orElseThrow(), branch.toString()));
    }

    /** A branch need not wait for its deadline after an abort, or if its root has lost its lease and cannot decide. */
    private Optional<String> reasonToAbort(BranchName branch) {
        if (branch.isOverdue()) {
            return Optional.of(OVERDUE);
        }
        boolean isAlive = liveProcesses.computeIfAbsent(
                branch.transaction().process(),
                process -> store.get(keys.process(process)).isPresent());
        return isAlive
                ? store.get(keys.decision(branch.transaction()))
                        .filter(Decisions::isAbort)
                        .map(abort -> Decisions.decision(abort).getReason())
                : Optional.of(ProcessLease.SILENT);
    }

    private void reportUndecided(BranchName branch, Optional<String> detail) {
        report(
                branch,
                State.PREPARED,
                detail.orElse("its transaction may still be running; repeat after its deadline"));
    }

    /** Reports a branch whose decision is not known. */
    private void report(BranchName branch, State state, String detail) {
        results.accept(result(branch.toString(), branch.transaction(), TransactionOutcome.UNDECIDED, state, detail));
    }

    void report(String name, TransactionId id, boolean commits, State state, String detail) {
        results.accept(result(
                name, id, commits ? TransactionOutcome.COMMITTED : TransactionOutcome.ROLLED_BACK, state, detail));
    }

    private RecoveredBranch result(
            String name, TransactionId id, TransactionOutcome decision, State state, String detail) {
        return new RecoveredBranch(name, id.toString(), decision, state, Optional.ofNullable(ages.get(name)), detail);
    }
}
