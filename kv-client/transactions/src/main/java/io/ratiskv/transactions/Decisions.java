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
import io.ratiskv.transactions.records.Branches;
import io.ratiskv.transactions.records.Damage;
import io.ratiskv.transactions.records.DatabaseLocation;
import io.ratiskv.transactions.records.Decision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The decision table: what one commit of the store compares and writes at each step. Nothing else writes decisions.
 *
 * <p>A transaction commits if and only if {@link #commit} was applied for it. That needs the key of the process that began it,
 * which ends with its lease and never comes back, and that nobody has decided before. So a root that was paused, or a late copy
 * of its request, can decide nothing once somebody else has.
 */
final class Decisions {
    private final Keys keys;

    Decisions(Keys keys) {
        this.keys = keys;
    }

    /**
     * The root decides to commit these branches. If it may not, the same commit aborts.
     *
     * @param reads must hold
     * @param writes happen with the decision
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
        byDatabase.forEach((database, names) -> success.add(toDo(database, id, names, now)));
        success.addAll(writes);
        List<Op> failure = List.of(
                Range.key(keys.process(id.process())),
                abort(id, branches, "its process was silent for too long, or a key that it had read has changed", now));
        return new Txn(compares, success, failure);
    }

    /**
     * Finds out what became of a {@link #commit} without an answer: if there is no decision it is aborted, and the commit cannot be
     * applied any more. Else the answer holds the decision. If it holds none, the process was silent for so long that others may have
     * deleted it: nobody knows.
     *
     * @param branches that may be prepared
     */
    Txn resolve(TransactionId id, Collection<BranchName> branches, long now) {
        Txn abort = abort(id, branches, "its root had no answer from the store", now);
        List<Compare> compares = new ArrayList<>(abort.compares());
        compares.add(Compare.exists(keys.process(id.process())));
        return new Txn(compares, abort.success(), abort.failure());
    }

    /**
     * Whoever took part decides to abort, unless somebody has decided before: then the answer holds that decision.
     *
     * @param branches that may be prepared: their databases need not wait for the deadline
     */
    Txn abort(TransactionId id, Collection<BranchName> branches, String reason, long now) {
        List<Op> success = new ArrayList<>();
        success.add(aborted(id, reason, now));
        byDatabase(branches).keySet().forEach(database -> success.add(toDo(database, id, List.of(), now)));
        return new Txn(List.of(Compare.absent(keys.decision(id))), success, List.of(Range.key(keys.decision(id))));
    }

    /**
     * Aborts a transaction whose branch will not be decided in time, unless the store has a decision. The database's
     * pending work and its damage record outlive the decision, and count as one.
     */
    Txn presumeAbort(TransactionId id, String database, String reason, long now) {
        Txn lookUp = lookUp(id, database);
        return new Txn(lookUp.compares(), List.of(aborted(id, reason, now)), lookUp.failure());
    }

    /**
     * Replaces {@link #presumeAbort} when the store or a quota is full. It deletes the key of the root's process, as the
     * expiry of its lease would, so that none of that process's open transactions can commit.
     */
    Txn fenceRoot(TransactionId id, String database) {
        Txn lookUp = lookUp(id, database);
        return new Txn(lookUp.compares(), List.of(Delete.key(keys.process(id.process()))), lookUp.failure());
    }

    /** Reads what {@link #presumeAbort} reads, and writes nothing. Succeeds if the transaction is undecided. */
    Txn lookUp(TransactionId id, String database) {
        List<String> records = List.of(keys.decision(id), keys.branches(database, id), keys.damage(database, id));
        return new Txn(
                records.stream().map(Compare::absent).toList(),
                List.of(),
                records.stream().<Op>map(Range::key).toList());
    }

    /** The database has done what it was to do about the transaction, as it was written then. */
    static Txn done(String toDo, long revision) {
        return Txn.when(Compare.modRevision(toDo).equalTo(revision)).then(Delete.key(toDo));
    }

    /** As {@link #done}, but somebody has ended branches by hand, and not as it was decided. */
    Txn damaged(String toDo, long revision, Damage damage) {
        TransactionId id = Keys.idOf(toDo);
        return done(toDo, revision).then(Put.of(keys.damage(damage.getDatabase(), id), damage.toByteArray()));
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

    private Put toDo(String database, TransactionId id, List<String> names, long now) {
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
     * What {@link #presumeAbort} has answered about a branch: whether it commits. Empty: the database has a record of what to do, which
     * says more.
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

    /** Whether a branch commits, by the record of what its database has yet to do. */
    static boolean commits(KeyValue toDo, String branch) {
        return branches(toDo).getNamesList().contains(branch);
    }

    static TransactionOutcome outcome(Decision decision) {
        return switch (decision.getOutcome()) {
            case COMMIT -> TransactionOutcome.COMMITTED;
            case ABORT -> TransactionOutcome.ROLLED_BACK;
            case OUTCOME_UNSPECIFIED, UNRECOGNIZED -> TransactionOutcome.UNDECIDED;
        };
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
            throw new IllegalStateException("somebody else has written to " + entry.key(), e);
        }
    }
}
