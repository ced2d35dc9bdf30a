package io.ratiskv.transactions;

import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.internal.kv.LinearizableReads;
import io.ratiskv.transactions.internal.records.Branches;
import io.ratiskv.transactions.internal.records.Damage;
import io.ratiskv.transactions.internal.records.Decision;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Lets operators inspect transactions across databases and settle damaged ones, as {@code kvctl tx} does. It needs
 * access only to the store.
 *
 * <p>A branch that is prepared for an undecided transaction is known only to its database; see
 * {@link TransactionRecovery}.
 */
public final class TransactionAdmin {
    private final Kv store;
    private final Keys keys;

    private TransactionAdmin(Kv store, Namespace namespace) {
        this.store = LinearizableReads.of(store);
        this.keys = new Keys(namespace);
    }

    /** Returns an instance for the transactions of the default namespace. */
    public static TransactionAdmin of(Kv store) {
        return of(store, Namespace.DEFAULT);
    }

    /** Returns an instance for the transactions of the given namespace. */
    public static TransactionAdmin of(Kv store, Namespace namespace) {
        return new TransactionAdmin(store, namespace);
    }

    /** Why a transaction is unfinished in a database. */
    public enum State {
        /**
         * Its branches in the database were ended manually, contrary to the decision. An operator must repair the data
         * and then settle the transaction.
         */
        DAMAGED,
        /** The decision is to commit, and the database has not committed yet. */
        COMMITTING,
        /** The decision is to roll back, and the database has not rolled back yet. */
        ROLLING_BACK
    }

    /**
     * A decided transaction that is unfinished in one database.
     *
     * @param id the ID of the transaction
     * @param database the name of the database
     * @param state why the transaction is unfinished there
     * @param branches the branches that commit or, if it is damaged, those that were ended contrary to the decision
     * @param since when it was decided or, if it is damaged, when the damage was found; by the clock of the process
     *     that recorded it
     */
    public record Unfinished(String id, String database, State state, List<String> branches, Instant since) {}

    /**
     * A prepared branch that holds its locks until an operator finishes it with {@link TransactionRecovery}. Either a
     * restore may have lost its decision, or it belongs to another cluster that has not finished it.
     *
     * @param id the ID of its transaction
     * @param database the name of the database
     * @param branch the name of the branch
     * @param since when it was found, by the clock of the process that found it
     */
    public record InDoubt(String id, String database, String branch, Instant since) {}

    /**
     * Everything that the store knows about one transaction.
     *
     * @param id the ID of the transaction
     * @param outcome the outcome, as far as the store knows it
     * @param decided when it was decided; empty if the store has no decision
     * @param reason why it was rolled back; empty if it was not
     * @param branches the names of the branches that commit
     * @param isRootAlive whether the process that started it can still record a decision
     * @param unfinished the databases in which it is unfinished
     */
    public record Details(
            String id,
            TransactionOutcome outcome,
            Optional<Instant> decided,
            String reason,
            List<String> branches,
            boolean isRootAlive,
            List<Unfinished> unfinished) {}

    /** The result of {@link #settle}. */
    public enum Settled {
        /** The damage is no longer listed. */
        DAMAGE_FORGOTTEN,
        /** The transaction is decided and not damaged; its databases finish it without intervention. */
        NOTHING,
        /** The transaction was never decided, or it ended so long ago that its decision has been deleted. */
        NOT_KNOWN
    }

    /** Returns the unfinished transactions: damaged ones first, and the oldest first within each state. */
    public List<Unfinished> unfinished() {
        List<Unfinished> all = new ArrayList<>();
        store.scan(Range.of(keys.damages())).forEach(entry -> all.add(damaged(entry)));
        store.scan(Range.of(keys.branches())).forEach(entry -> all.add(pendingRecord(entry)));
        all.sort(Comparator.comparing(Unfinished::state).thenComparing(Unfinished::since));
        return all;
    }

    /**
     * Returns the branches in doubt, by database. Only the recovery of a database finds them, so the list lacks those
     * of a database for which neither a service nor {@link TransactionRecovery#finish} has run since the restore.
     */
    public List<InDoubt> inDoubt() {
        return store.scan(Range.of(keys.doubts()))
                .map(entry -> inDoubt(Decisions.damage(entry)))
                .toList();
    }

    private static InDoubt inDoubt(Damage doubt) {
        String branch = doubt.getBranches(0);
        String id = BranchName.parse(branch).orElseThrow().transaction().toString();
        return new InDoubt(id, doubt.getDatabase(), branch, Instant.ofEpochMilli(doubt.getFoundMs()));
    }

    /**
     * Returns the names of the registered databases, in order. After a restore, a database that was first used after
     * the restored point is missing until one of its services registers it again.
     */
    public List<String> databases() {
        return store.scan(Range.of(keys.databases()).withKeysOnly())
                .map(entry -> keys.nameOf(entry.keyText()))
                .toList();
    }

    /**
     * Returns whether the process that started a transaction ran before a restore. If the store has no decision for
     * such a transaction, it may lie in a {@linkplain io.ratiskv.client.History#gaps gap}.
     *
     * @throws io.ratiskv.client.InvalidArgumentException if the ID is malformed
     */
    public static boolean precedesGap(KvClient store, String id) {
        TransactionId transaction = TransactionId.parse(id);
        return Gaps.after(store.admin().history(), transaction).isPresent();
    }

    private static Unfinished damaged(KeyValue entry) {
        Damage damage = Decisions.damage(entry);
        return new Unfinished(
                Keys.idOf(entry.keyText()).toString(),
                damage.getDatabase(),
                State.DAMAGED,
                damage.getBranchesList(),
                Instant.ofEpochMilli(damage.getFoundMs()));
    }

    private Unfinished pendingRecord(KeyValue entry) {
        Branches branches = Decisions.branches(entry);
        return new Unfinished(
                Keys.idOf(entry.keyText()).toString(),
                keys.databaseOf(entry.keyText()),
                branches.getNamesCount() > 0 ? State.COMMITTING : State.ROLLING_BACK,
                branches.getNamesList(),
                Instant.ofEpochMilli(branches.getDecidedMs()));
    }

    /**
     * Returns the details of one transaction.
     *
     * @throws io.ratiskv.client.InvalidArgumentException if the ID is malformed
     */
    public Details details(String id) {
        TransactionId transaction = TransactionId.parse(id);
        Optional<Decision> decision = store.get(keys.decision(transaction)).map(Decisions::decision);
        List<Unfinished> own = unfinished(transaction);
        return new Details(
                id,
                decision.map(Decisions::outcome)
                        .or(() -> own.stream().findFirst().map(entry -> outcome(transaction, entry)))
                        .orElse(TransactionOutcome.UNDECIDED),
                decision.map(found -> Instant.ofEpochMilli(found.getDecidedMs())),
                decision.map(Decision::getReason).orElse(""),
                decision.map(found -> List.copyOf(found.getBranchesList())).orElse(List.of()),
                store.get(keys.process(transaction.process())).isPresent(),
                own);
    }

    /**
     * Removes the damage records of a transaction whose data has been repaired. It never writes a decision: the
     * decision of a committed transaction is deleted after some time, so a missing decision proves nothing, and
     * undecided transactions roll back when they time out.
     *
     * @throws io.ratiskv.client.InvalidArgumentException if the ID is malformed
     */
    public Settled settle(String id) {
        TransactionId transaction = TransactionId.parse(id);
        List<Unfinished> own = unfinished(transaction);
        List<Unfinished> damaged =
                own.stream().filter(entry -> entry.state() == State.DAMAGED).toList();
        damaged.forEach(entry -> store.delete(Delete.of(KeyRange.key(keys.damage(entry.database(), transaction)))));
        if (!damaged.isEmpty()) {
            return Settled.DAMAGE_FORGOTTEN;
        }
        boolean isKnown =
                !own.isEmpty() || store.get(keys.decision(transaction)).isPresent();
        return isKnown ? Settled.NOTHING : Settled.NOT_KNOWN;
    }

    /** Returns the entries of one transaction, regardless of how many others are unfinished. */
    private List<Unfinished> unfinished(TransactionId id) {
        List<Unfinished> own = new ArrayList<>();
        databases().forEach(database -> {
            store.get(keys.damage(database, id)).map(TransactionAdmin::damaged).ifPresent(own::add);
            store.get(keys.branches(database, id)).map(this::pendingRecord).ifPresent(own::add);
        });
        own.sort(Comparator.comparing(Unfinished::state));
        return own;
    }

    /** Pending work implies a decision, even if the decision itself has been deleted. */
    private TransactionOutcome outcome(TransactionId transaction, Unfinished entry) {
        return switch (entry.state()) {
            case COMMITTING -> TransactionOutcome.COMMITTED;
            case ROLLING_BACK -> TransactionOutcome.ROLLED_BACK;
            case DAMAGED ->
                store.get(keys.damage(entry.database(), transaction))
                        .map(found -> Decisions.damage(found).getDecided() == Decision.Outcome.COMMIT
                                ? TransactionOutcome.COMMITTED
                                : TransactionOutcome.ROLLED_BACK)
                        .orElse(TransactionOutcome.UNDECIDED);
        };
    }
}
