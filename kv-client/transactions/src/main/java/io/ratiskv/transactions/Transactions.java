package io.ratiskv.transactions;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.transactions.RemoteCalls.Context;
import io.ratiskv.transactions.jdbc.BranchDataSource;
import io.ratiskv.transactions.jdbc.Database;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Transactions that change several databases, in one service or several, and the store: all of it happens, or nothing.
 *
 * <pre>{@code
 * Transactions tx = Transactions.of(db, "shop");
 * DataSource orders = tx.database("orders", pool);
 *
 * tx.run(t -> {
 *     insertOrder(orders, order);                  // plain JDBC, or @Transactional on this DataSource
 *     t.vote(stock.take(order, t.header()));       // another service, with its own database
 *     t.put("orders/last", order.id());
 * });
 * }</pre>
 *
 * <p>The decision is a key of the store. Whoever dies, others read it and finish; nobody guesses. One per process; thread-safe;
 * close it before its client.
 */
public final class Transactions implements AutoCloseable {
    /** How long a transaction may take if nothing else is said. */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Longest time-out: databases hold locks for so long. */
    public static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);

    /** Differences between clocks of services that are no reason to refuse a call. */
    private static final Duration CLOCKS_APART_MAX = Duration.ofMinutes(1);

    static final System.Logger LOG = System.getLogger("io.ratiskv.transactions");

    /** Default name of the inbox table. */
    static final String INBOX = "inbox";

    private static final Pattern TABLE_NAME = Pattern.compile("([A-Za-z_]\\w{0,62}\\.)?[A-Za-z_]\\w{0,62}");

    private final KvClient store;
    private final Keys keys;
    private final ServiceGroup group;
    private final TransactionMetrics metrics;
    private final Timing timing;
    private final ProcessLease names;
    private final Upkeep upkeep;
    private final Coordinator coordinator;
    private final OutcomePoller outcomes;
    private final Map<String, Keeper> keepers = new ConcurrentHashMap<>();

    @SuppressWarnings("ThreadLocalUsage") // Transactions of one instance are not those of another.
    private final ThreadLocal<@Nullable OpenTransaction> current = new ThreadLocal<>();

    /**
     * How often and how long; tests are faster.
     *
     * @param sweep between two looks at what databases have prepared
     * @param retention of decisions, from the begin of their transactions
     * @param databaseTimeout for each call that recovery makes to a database
     */
    record Timing(Duration sweep, Duration retention, Duration databaseTimeout) {
        static final Duration DATABASE_TIMEOUT = Duration.ofSeconds(15);
        static final Timing STANDARD = new Timing(Duration.ofSeconds(5), TIMEOUT_MAX.plus(Duration.ofMinutes(10)));

        Timing(Duration sweep, Duration retention) {
            this(sweep, retention, DATABASE_TIMEOUT);
        }
    }

    Transactions(KvClient store, Namespace namespace, String group, TransactionMetrics metrics, Timing timing) {
        this.store = store;
        this.group = new ServiceGroup(store, namespace, group);
        this.keys = new Keys(namespace);
        this.metrics = new GuardedMetrics(metrics);
        this.timing = timing;
        this.names = new ProcessLease(store, keys, group);
        ToDoDeleter done = new ToDoDeleter(store);
        this.upkeep = new Upkeep(store, keys, names, done, timing.retention());
        this.coordinator = new Coordinator(store, keys, names, upkeep, done);
        this.outcomes = new OutcomePoller(store, keys);
        upkeep.start();
    }

    /** @param group the same name for all services that take part in each other's transactions: 1 to 40 letters, digits, dots, dashes, underscores */
    public static Transactions of(KvClient store, String group) {
        return of(store, group, TransactionMetrics.NONE);
    }

    public static Transactions of(KvClient store, String group, TransactionMetrics metrics) {
        return of(store, Namespace.DEFAULT, group, metrics);
    }

    /** As {@link #of(KvClient, String)}, in a namespace. All services of the group must use the same one. */
    public static Transactions of(KvClient store, Namespace namespace, String group) {
        return of(store, namespace, group, TransactionMetrics.NONE);
    }

    /** See {@link #of(KvClient, Namespace, String)}. */
    public static Transactions of(KvClient store, Namespace namespace, String group, TransactionMetrics metrics) {
        return new Transactions(store, namespace, group, metrics, Timing.STANDARD);
    }

    /**
     * Lets a database take part. Within a transaction, connections of the result work in it, whoever asks for them: JDBC, Spring, JPA.
     * Outside one they behave like the pool's own, and cannot be used in a transaction that begins later.
     *
     * <p>The first transaction makes the table {@code inbox} there ({@link io.ratiskv.client.recipes.JdbcInbox}), after the
     * application's migrations. One of the pool's connections is kept, which finishes prepared transactions. Each transaction leaves a row in that table for a week.
     *
     * @param name of the database, the same for all that use it, and no other's
     * @throws NotPreparableException if the database answers and cannot take part; if it does not answer, the first connection
     *     within a transaction throws that
     */
    public DataSource database(String name, DataSource pool) {
        return database(name, pool, INBOX);
    }

    /**
     * As {@link #database(String, DataSource)}, with another name for the inbox table.
     *
     * @param inboxTable letters, digits and underscores, optionally with a schema; the same in all instances of the service
     */
    public DataSource database(String name, DataSource pool, String inboxTable) {
        BranchName.checkName("database", name);
        if (!TABLE_NAME.matcher(inboxTable).matches()) {
            throw new InvalidArgumentException(
                    "inboxTable",
                    "must be TABLE or SCHEMA.TABLE, each of up to 63 letters, digits and underscores, is '" + inboxTable
                            + "'");
        }
        Database database = new Database(name, pool, inboxTable, timing.databaseTimeout());
        Keeper keeper = new Keeper(store, group, database, metrics, timing.sweep());
        if (keepers.putIfAbsent(name, keeper) != null) {
            throw new InvalidArgumentException("database", "'" + name + "' takes part already");
        }
        try {
            if (!keeper.openIfUsed()) {
                LOG.log(System.Logger.Level.DEBUG, "the first transaction makes the table of database '" + name + "'");
            }
        } catch (SQLException | KvException e) {
            // A service starts without them, and its first transaction tries again.
            LOG.log(System.Logger.Level.WARNING, "database '" + name + "' cannot be verified yet: " + e.getMessage());
        } catch (RuntimeException e) {
            keepers.remove(name);
            throw e;
        }
        keeper.start();
        return new BranchDataSource(pool, () -> {
            OpenTransaction t = current.get();
            return t == null ? null : t.branch(keeper);
        });
    }

    /** As {@link #call}, for a block that returns nothing. */
    public <E extends Exception> void run(TransactionBlock<E> block) throws E {
        run(TIMEOUT, block);
    }

    /** As {@link #run(TransactionBlock)}, with a time-out of its own, up to {@link #TIMEOUT_MAX}. */
    public <E extends Exception> void run(Duration timeout, TransactionBlock<E> block) throws E {
        this.<Boolean, E>call(timeout, t -> {
            block.run(t);
            return true;
        });
    }

    /**
     * Runs the block once, on this thread, and commits what it did: in the databases of this process before this returns, in others'
     * soon after. What the block throws comes out as it is, and nothing has happened. Within a transaction, a further block is part
     * of it; if it throws, all rolls back.
     *
     * @throws IllegalStateException inside a local transaction, such as a {@code @Transactional} method, of a database that
     *     takes part
     * @throws RolledBackException if nothing has happened, for another reason
     * @throws NotPreparableException likewise, and it never will
     * @throws DecisionUnknownException if nobody knows yet
     * @throws DamagedException if it has happened, and somebody has undone a part by hand
     */
    public <T extends @Nullable Object, E extends Exception> T call(TransactionWork<T, E> work) throws E {
        return call(TIMEOUT, work);
    }

    /** As {@link #call(TransactionWork)}, with a time-out of its own, up to {@link #TIMEOUT_MAX}. */
    public <T extends @Nullable Object, E extends Exception> T call(Duration timeout, TransactionWork<T, E> work)
            throws E {
        if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new InvalidArgumentException(
                    "timeout", "must be above 0 and at most " + TIMEOUT_MAX + ", is " + timeout);
        }
        OpenTransaction outer = current.get();
        if (outer != null) {
            return nested(outer, work);
        }
        SpringTransactions.checkNone();
        BranchDataSource.checkNoLocalTransaction();
        long begun = System.nanoTime();
        OpenTransaction t = new OpenTransaction(begin(timeout), new StoreWork(store));
        TransactionOutcome[] outcome = {TransactionOutcome.ROLLED_BACK};
        try {
            return within(t, work, ending -> {
                outcome[0] = TransactionOutcome.UNDECIDED;
                try {
                    coordinator.commit(ending);
                    outcome[0] = TransactionOutcome.COMMITTED;
                } catch (TransactionException e) {
                    outcome[0] = outcomeOf(e);
                    throw e;
                }
            });
        } finally {
            metrics.ended(outcome[0], Duration.ofNanos(System.nanoTime() - begun));
            t.callbacks().run(outcome[0]);
        }
    }

    private static TransactionOutcome outcomeOf(TransactionException failure) {
        return switch (failure.outcome()) {
            case APPLIED -> TransactionOutcome.COMMITTED;
            case NOT_APPLIED -> TransactionOutcome.ROLLED_BACK;
            case UNKNOWN -> TransactionOutcome.UNDECIDED;
        };
    }

    private Context begin(Duration timeout) {
        try {
            return new Context(group.name(), names.next(), System.currentTimeMillis() + timeout.toMillis(), "");
        } catch (KvException e) {
            throw new RolledBackException(
                    "the store does not answer, so that no transaction can begin: " + e.getMessage(), e);
        }
    }

    private static <T extends @Nullable Object, E extends Exception> T nested(
            OpenTransaction outer, TransactionWork<T, E> work) throws E {
        boolean returned = false;
        try {
            T result = work.call(outer);
            returned = true;
            return result;
        } finally {
            if (!returned) {
                outer.rollBack("a part of it has thrown an exception");
            }
        }
    }

    /**
     * Takes part in another service's transaction: runs the block, and prepares what it did. The vote must travel back with the
     * answer; {@link TransactionHeaders} names headers for that. If this throws, answer without a vote.
     *
     * <p>Take headers from your own services alone: what is prepared for a transaction that nobody has begun holds its locks until
     * the deadline in the header, up to 11 minutes.
     *
     * @param header {@link GlobalTransaction#header}
     * @throws InvalidArgumentException if the header is none, of another group or cluster, or has a deadline that no transaction has
     */
    public <T extends @Nullable Object, E extends Exception> Joined<T> join(String header, TransactionWork<T, E> work)
            throws E {
        Context context = Context.parse(header);
        if (!context.group().equals(group.name())) {
            throw new InvalidArgumentException(
                    "header",
                    "the transaction is one of group and cluster '" + context.group() + "', this service of '"
                            + group.name() + "'");
        }
        long left = context.deadlineMillis() - System.currentTimeMillis();
        if (left > TIMEOUT_MAX.plus(CLOCKS_APART_MAX).toMillis()) {
            throw new InvalidArgumentException(
                    "header",
                    "the transaction ends in " + Duration.ofMillis(left) + ", and may take " + TIMEOUT_MAX
                            + ": somebody else has written the header, or the clocks differ");
        }
        if (current.get() != null) {
            throw new IllegalStateException("this thread is in a transaction already");
        }
        SpringTransactions.checkNone();
        BranchDataSource.checkNoLocalTransaction();
        String[] vote = new String[1];
        OpenTransaction t = new OpenTransaction(context, null);
        try {
            T result = within(t, work, ending -> vote[0] = prepare(ending));
            return new Joined<>(result, vote[0]);
        } catch (Throwable e) {
            // Without a vote, nothing of this block can commit.
            t.callbacks().run(TransactionOutcome.ROLLED_BACK);
            throw e;
        }
    }

    private String prepare(OpenTransaction t) {
        List<BranchName> branches = coordinator.prepare(t);
        if (t.callbacks().seal()) {
            outcomes.await(t.context(), t.callbacks(), branches);
        }
        return RemoteCalls.vote(t.context(), branches);
    }

    private interface End {
        void end(OpenTransaction t);
    }

    private <T extends @Nullable Object, E extends Exception> T within(
            OpenTransaction t, TransactionWork<T, E> work, End end) throws E {
        boolean ended = false;
        upkeep.begun(t);
        current.set(t);
        try {
            T result = work.call(t);
            current.remove();
            t.calls().seal();
            end.end(t);
            ended = true;
            return result;
        } catch (Throwable e) {
            if (!(e instanceof TransactionException) && !t.isDecided() && t.isExpired(System.currentTimeMillis())) {
                // Perhaps the reason for that: a pool without a free connection, for instance.
                throw new RolledBackException(
                        "transaction " + t.id() + " is rolled back: its time is over; its block ended with " + e, e);
            }
            throw e;
        } finally {
            current.remove();
            t.calls().seal();
            upkeep.ended(t);
            if (!ended) {
                coordinator.abort(t, "its block or an end of it has failed");
            }
        }
    }

    /** The transaction that this thread is in. */
    public Optional<GlobalTransaction> current() {
        return Optional.ofNullable(current.get());
    }

    /**
     * What became of a transaction, by its {@link GlobalTransaction#id} or by {@link DecisionUnknownException#id}. If it has worked in one
     * database alone, only the latter finds it: that database is asked, which must take part in this process. Undecided is also what
     * has been forgotten: one database remembers for a week.
     */
    public TransactionOutcome outcome(String id) {
        Optional<BranchName> alone = BranchName.parse(id);
        if (alone.isPresent()) {
            Keeper keeper = keepers.get(alone.get().database());
            return keeper == null ? TransactionOutcome.UNDECIDED : keeper.outcome(alone.get());
        }
        return store.get(keys.decision(TransactionId.parse(id)))
                .map(found -> Decisions.outcome(Decisions.decision(found)))
                .orElse(TransactionOutcome.UNDECIDED);
    }

    /** Ends the keepers; open transactions of this process can only roll back. Pools and the client stay open. */
    @Override
    public void close() {
        outcomes.close();
        keepers.values().forEach(Keeper::stop);
        keepers.values().forEach(Keeper::close);
        coordinator.close();
        upkeep.close();
        names.close();
    }
}
