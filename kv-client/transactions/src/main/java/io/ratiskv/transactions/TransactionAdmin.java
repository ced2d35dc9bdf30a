package io.ratiskv.transactions;

import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Range;
import io.ratiskv.transactions.records.Branches;
import io.ratiskv.transactions.records.Damage;
import io.ratiskv.transactions.records.Decision;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What operators see of transactions over several databases, and can do about them: {@code kvctl tx}. Needs nothing but the store.
 *
 * <p>A branch that is prepared for an undecided transaction is only known to its database: see {@link TransactionRecovery}.
 */
public final class TransactionAdmin {
    /** Most entries of one kind that a list holds. */
    public static final int ENTRIES_MAX = 1_000;

    private final Kv store;
    private final Keys keys;

    private TransactionAdmin(Kv store, Namespace namespace) {
        this.store = store;
        this.keys = new Keys(namespace);
    }

    public static TransactionAdmin of(Kv store) {
        return of(store, Namespace.DEFAULT);
    }

    /** For the transactions of one namespace. */
    public static TransactionAdmin of(Kv store, Namespace namespace) {
        return new TransactionAdmin(store, namespace);
    }

    /** Why a transaction is not over in a database. */
    public enum State {
        /** Somebody has ended its branches there by hand, against the decision. People must repair the data, then settle it. */
        DAMAGED,
        /** It is decided to commit, and the database has not done so yet. */
        COMMITTING,
        /** It is decided to roll back, and the database has not done so yet. */
        ROLLING_BACK
    }

    /**
     * A decided transaction that is not over in one database.
     *
     * @param branches those that commit; of a damaged one: those that were ended otherwise
     * @param since when it was decided or, of a damaged one, found; by the clock of the process that wrote it
     */
    public record Unfinished(String id, String database, State state, List<String> branches, Instant since) {}

    /**
     * All that the store knows of one transaction.
     *
     * @param reason why it was rolled back; empty if it was not
     * @param isRootAlive whether the process that began it can still decide
     */
    public record Details(
            String id,
            TransactionOutcome outcome,
            Optional<Instant> decided,
            String reason,
            List<String> branches,
            boolean isRootAlive,
            List<Unfinished> unfinished) {}

    /** What {@link #settle} has done. */
    public enum Settled {
        /** The damage is not listed any more. */
        DAMAGE_FORGOTTEN,
        /** It is decided and not damaged: its databases do the rest by themselves. */
        NOTHING,
        /** It was never decided, or has been over for so long that its decision is deleted. */
        NOT_KNOWN
    }

    /** What is not over: damaged ones first, then the oldest. */
    public List<Unfinished> unfinished() {
        List<Unfinished> all = new ArrayList<>();
        store.range(Range.of(keys.damages()).limit(ENTRIES_MAX)).entries().forEach(entry -> all.add(damaged(entry)));
        store.range(Range.of(keys.branches()).limit(ENTRIES_MAX)).entries().forEach(entry -> all.add(toDo(entry)));
        all.sort(Comparator.comparing(Unfinished::state).thenComparing(Unfinished::since));
        return all;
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

    private Unfinished toDo(KeyValue entry) {
        Branches branches = Decisions.branches(entry);
        return new Unfinished(
                Keys.idOf(entry.keyText()).toString(),
                keys.databaseOf(entry.keyText()),
                branches.getNamesCount() > 0 ? State.COMMITTING : State.ROLLING_BACK,
                branches.getNamesList(),
                Instant.ofEpochMilli(branches.getDecidedMs()));
    }

    /**
     * One transaction, by its id.
     *
     * @throws io.ratiskv.client.InvalidArgumentException if that is no id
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
     * Forgets damage that was repaired. Writes no decision: that of a committed transaction is deleted after a while, so that none proves
     * nothing, and undecided ones roll back when their time is over.
     *
     * @throws io.ratiskv.client.InvalidArgumentException if that is no id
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

    /** Of one transaction, however many others wait. */
    private List<Unfinished> unfinished(TransactionId id) {
        List<Unfinished> own = new ArrayList<>();
        store.scan(Range.of(keys.databases()).withKeysOnly()).forEach(entry -> {
            String database = keys.nameOf(entry.keyText());
            store.get(keys.damage(database, id)).map(TransactionAdmin::damaged).ifPresent(own::add);
            store.get(keys.branches(database, id)).map(this::toDo).ifPresent(own::add);
        });
        own.sort(Comparator.comparing(Unfinished::state));
        return own;
    }

    /** What is left to do in a database was decided, although the decision itself may be deleted by now. */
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
