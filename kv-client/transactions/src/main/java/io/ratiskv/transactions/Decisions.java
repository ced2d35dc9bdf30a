package io.ratiskv.transactions;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.transactions.internal.records.Branches;
import io.ratiskv.transactions.internal.records.Damage;
import io.ratiskv.transactions.internal.records.DatabaseLocation;
import io.ratiskv.transactions.internal.records.Decision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Builds the store transactions that record, resolve and clean up decisions. No other class writes decisions.
 *
 * <p>A transaction commits if and only if {@link #commit} was applied for it. That requires two conditions: no decision
 * exists yet, and the key of the root (the process that started the transaction) still exists. That key is deleted when
 * the root's lease expires, and is never recreated. A root that was paused, or a delayed copy of its request, therefore
 * cannot override an existing decision.
 *
 * <p>{@link #resolve}, {@link #presumeAbort} and {@link #fenceRoot} take a missing decision for an abort, so they must
 * be applied with {@link Gaps#presume}.
 */
final class Decisions {
    private final Keys keys;

    Decisions(Keys keys) {
        this.keys = keys;
    }

    /**
     * Returns the root's request to commit these branches. If its conditions do not hold, the same request records an
     * abort.
     *
     * @param reads the comparisons that must hold
     * @param writes the operations that are applied atomically with the decision
     */
    Txn commit(TransactionId id, Collection<BranchName> branches, List<Compare> reads, List<Op> writes, long now) {
        List<Compare> compares = new ArrayList<>();
        compares.add(Compare.exists(keys.process(id.process())));
        compares.add(Compare.absent(keys.decision(id)));
        compares.addAll(reads);
        Map<String, List<String>> byDatabase = byDatabase(branches);
        List<Op> success = new ArrayList<>();
        success.add(Put.of(
                keys.decision(id),
                Decision.newBuilder()
                        .setOutcome(Decision.Outcome.COMMIT)
                        .addAllBranches(
                                branches.stream().map(BranchName::toString).toList())
                        .setDecidedMs(now)
                        .build()
                        .toByteArray()));
        byDatabase.forEach((database, names) -> success.add(pendingRecord(database, id, names, now)));
        success.addAll(writes);
        List<Op> failure = List.of(
                Range.key(keys.process(id.process())),
                abort(id, branches, "its process was silent for too long, or a key that it had read has changed", now));
        return Txn.of(compares, success, failure);
    }

    /**
     * Returns a request that determines the outcome of a {@link #commit} whose response was lost. If there is no
     * decision, the request records an abort, after which the commit can no longer be applied. Otherwise the response
     * contains the decision. If it contains none, the process was unresponsive for so long that the decision may have
     * been deleted, and the outcome is unknown.
     *
     * @param branches the branches that may be prepared
     */
    Txn resolve(TransactionId id, Collection<BranchName> branches, long now) {
        Txn abort = abort(id, branches, "its root had no answer from the store", now);
        List<Compare> compares = new ArrayList<>(abort.compares());
        compares.add(Compare.exists(keys.process(id.process())));
        return Txn.of(compares, abort.success(), abort.failure());
    }

    /**
     * Returns a request with which any participant records an abort. If a decision already exists, the response
     * contains it instead.
     *
     * @param branches the branches that may be prepared, so that their databases need not wait for the deadline
     */
    Txn abort(TransactionId id, Collection<BranchName> branches, String reason, long now) {
        List<Op> success = new ArrayList<>();
        success.add(aborted(id, reason, now));
        byDatabase(branches).keySet().forEach(database -> success.add(pendingRecord(database, id, List.of(), now)));
        return Txn.of(List.of(Compare.absent(keys.decision(id))), success, List.of(Range.key(keys.decision(id))));
    }

    /** Tells the databases of further branches about an abort that a participant has recorded without knowing them. */
    Txn extendAbort(TransactionId id, KeyValue abort, Collection<BranchName> branches, long now) {
        return Txn.of(
                List.of(Compare.modRevision(keys.decision(id)).equalTo(abort.modRevision())),
                byDatabase(branches).keySet().stream()
                        .<Op>map(database -> pendingRecord(database, id, List.of(), now))
                        .toList(),
                List.of());
    }

    /**
     * Aborts a transaction whose branch will not be decided in time, unless the store has a decision. The database's
     * pending work and its damage record outlive the decision, and count as one.
     */
    Txn presumeAbort(TransactionId id, String database, String reason, long now) {
        Txn lookUp = lookUp(id, database);
        return Txn.of(lookUp.compares(), List.of(aborted(id, reason, now)), lookUp.failure());
    }

    /**
     * Replaces {@link #presumeAbort} when the store or a quota is full. It deletes the key of the root's process, as
     * the expiry of its lease would, so that none of that process's open transactions can commit.
     */
    Txn fenceRoot(TransactionId id, String database) {
        Txn lookUp = lookUp(id, database);
        return Txn.of(lookUp.compares(), List.of(Delete.key(keys.process(id.process()))), lookUp.failure());
    }

    /** Reads what {@link #presumeAbort} reads, and writes nothing. Succeeds if the transaction is undecided. */
    Txn lookUp(TransactionId id, String database) {
        List<String> records = List.of(keys.decision(id), keys.branches(database, id), keys.damage(database, id));
        return Txn.of(
                records.stream().map(Compare::absent).toList(),
                List.of(),
                records.stream().<Op>map(Range::key).toList());
    }

    /** Returns a request that deletes a record of pending work, provided that it still has the given revision. */
    static Txn done(String pendingRecord, long revision) {
        return Txn.when(Compare.modRevision(pendingRecord).equalTo(revision)).then(Delete.key(pendingRecord));
    }

    /** Like {@link #done}, but also records that branches were ended contrary to the decision. */
    Txn damaged(String pendingRecord, long revision, Damage damage) {
        TransactionId id = Keys.idOf(pendingRecord);
        return done(pendingRecord, revision).then(Put.of(keys.damage(damage.getDatabase(), id), damage.toByteArray()));
    }

    private Put aborted(TransactionId id, String reason, long now) {
        return Put.of(
                keys.decision(id),
                Decision.newBuilder()
                        .setOutcome(Decision.Outcome.ABORT)
                        .setReason(reason)
                        .setDecidedMs(now)
                        .build()
                        .toByteArray());
    }

    private Put pendingRecord(String database, TransactionId id, List<String> names, long now) {
        return Put.of(
                keys.branches(database, id),
                Branches.newBuilder()
                        .addAllNames(names)
                        .setDecidedMs(now)
                        .build()
                        .toByteArray());
    }

    private static Map<String, List<String>> byDatabase(Collection<BranchName> branches) {
        Map<String, List<String>> names = new TreeMap<>();
        branches.forEach(branch -> names.computeIfAbsent(branch.database(), any -> new ArrayList<>())
                .add(branch.toString()));
        return names;
    }

    /**
     * Returns whether a branch commits, according to the response to {@link #presumeAbort}. The result is empty if the
     * database has a record of pending work, which is more precise.
     */
    static Optional<Boolean> verdict(TxnResult presumed, BranchName branch) {
        if (presumed.succeeded()) {
            return Optional.of(false);
        }
        if (presumed.get(1).isPresent()) {
            return Optional.empty();
        }
        boolean isDecidedToCommit = presumed.get(0)
                .filter(entry -> decision(entry).getBranchesList().contains(branch.toString()))
                .isPresent();
        boolean wasMissed = presumed.get(2)
                .map(Decisions::damage)
                .filter(damage -> damage.getDecided() == Decision.Outcome.COMMIT
                        && damage.getBranchesList().contains(branch.toString()))
                .isPresent();
        return Optional.of(isDecidedToCommit || wasMissed);
    }

    /** Removes a branch from a damage record: it was still prepared after all, and has been finished as decided. */
    static Txn repaired(KeyValue record, String branch) {
        Damage damage = damage(record);
        List<String> rest = damage.getBranchesList().stream()
                .filter(other -> !other.equals(branch))
                .toList();
        String key = record.keyText();
        Op change = rest.isEmpty()
                ? Delete.key(key)
                : Put.of(
                        key,
                        damage.toBuilder()
                                .clearBranches()
                                .addAllBranches(rest)
                                .build()
                                .toByteArray());
        return Txn.when(Compare.modRevision(key).equalTo(record.modRevision())).then(change);
    }

    /** Returns whether a branch commits, according to its database's record of pending work. */
    static boolean commits(KeyValue pendingRecord, String branch) {
        return branches(pendingRecord).getNamesList().contains(branch);
    }

    static TransactionOutcome outcome(Decision decision) {
        return switch (decision.getOutcome()) {
            case COMMIT -> TransactionOutcome.COMMITTED;
            case ABORT -> TransactionOutcome.ROLLED_BACK;
            case OUTCOME_UNSPECIFIED, UNRECOGNIZED -> TransactionOutcome.UNDECIDED;
        };
    }

    static boolean isAbort(KeyValue entry) {
        return decision(entry).getOutcome() == Decision.Outcome.ABORT;
    }

    static Decision decision(KeyValue entry) {
        return parsed(Decision.parser(), entry);
    }

    static Branches branches(KeyValue entry) {
        return parsed(Branches.parser(), entry);
    }

    static Damage damage(KeyValue entry) {
        return parsed(Damage.parser(), entry);
    }

    static DatabaseLocation location(KeyValue entry) {
        return parsed(DatabaseLocation.parser(), entry);
    }

    private static <M extends MessageLite> M parsed(com.google.protobuf.Parser<M> parser, KeyValue entry) {
        try {
            return parser.parseFrom(entry.value().asBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("an unexpected value was written to " + entry.key(), e);
        }
    }
}
