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
 * Runs atomic transactions across the store and several databases, in one service or in several, using two-phase
 * commit.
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
 * <p>The decision to commit or roll back is a key in the store. After a crash, another instance reads the decision and
 * completes the transaction.
 *
 * <p>Create one instance for each process, and close it before its client. This class is thread-safe.
 */
public final class Transactions implements AutoCloseable {
    /** The default timeout of a transaction. */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The maximum timeout of a transaction. Databases can hold locks for this long. */
    public static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);

    /** The clock skew between services that is tolerated when a header's deadline is checked. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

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
    private final TransactionMaintenance maintenance;
    private final Coordinator coordinator;
    private final OutcomePoller outcomes;
    private final Map<String, RecoveryWorker> recoveryWorkers = new ConcurrentHashMap<>();

    @SuppressWarnings("ThreadLocalUsage") // Each instance tracks its own transactions.
    private final ThreadLocal<@Nullable OpenTransaction> current = new ThreadLocal<>();

    /**
     * The intervals and timeouts, which tests shorten.
     *
     * @param sweep the interval between two checks for prepared branches
     * @param retention how long decisions are kept, from the start of their transactions
     * @param databaseTimeout the timeout of each call that recovery makes to a database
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
        PendingRecordDeleter done = new PendingRecordDeleter(store);
        this.maintenance = new TransactionMaintenance(store, keys, names, done, timing.retention());
        this.coordinator = new Coordinator(store, keys, names, maintenance, done);
        this.outcomes = new OutcomePoller(store, keys);
        maintenance.start();
    }

    /**
     * Creates an instance in the default namespace.
     *
     * @param store the client, which the caller must close after this instance
     * @param group the name that is shared by all services that take part in each other's transactions: 1 to 40
     *     letters, digits, dots, dashes or underscores
     */
    public static Transactions of(KvClient store, String group) {
        return of(store, group, TransactionMetrics.NONE);
    }

    /** Like {@link #of(KvClient, String)}, and reports to the given metrics. */
    public static Transactions of(KvClient store, String group, TransactionMetrics metrics) {
        return of(store, Namespace.DEFAULT, group, metrics);
    }

    /**
     * Like {@link #of(KvClient, String)}, in the given namespace. All services of the group must use the same
     * namespace.
     */
    public static Transactions of(KvClient store, Namespace namespace, String group) {
        return of(store, namespace, group, TransactionMetrics.NONE);
    }

    /** Like {@link #of(KvClient, Namespace, String)}, and reports to the given metrics. */
    public static Transactions of(KvClient store, Namespace namespace, String group, TransactionMetrics metrics) {
        return new Transactions(store, namespace, group, metrics, Timing.STANDARD);
    }

    /**
     * Registers a database as a participant, and returns the {@code DataSource} that the application must use for it.
     * Inside a transaction, its connections take part in that transaction, whether they are used through JDBC, Spring
     * or JPA. Outside a transaction they behave like the pool's own connections, and cannot be used in a transaction
     * that starts later.
     *
     * <p>The first transaction creates the table {@code inbox} in the database (see
     * {@link io.ratiskv.client.recipes.JdbcInbox}), which is after the application's migrations have run. Each
     * transaction leaves a row in that table for a week. One connection of the pool is reserved for finishing prepared
     * transactions.
     *
     * @param name the name of the database; all instances that use it must use this name, and no other database may
     *     have it
     * @param pool the application's connection pool
     * @throws NotPreparableException if the database responds and cannot take part; if it does not respond now, the
     *     first connection inside a transaction throws this exception instead
     */
    public DataSource database(String name, DataSource pool) {
        return database(name, pool, INBOX);
    }

    /**
     * Like {@link #database(String, DataSource)}, with another name for the inbox table.
     *
     * @param inboxTable letters, digits and underscores, optionally with a schema; it must be the same in all instances
     *     of the service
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
        RecoveryWorker recoveryWorker = new RecoveryWorker(store, group, database, metrics, timing.sweep());
        if (recoveryWorkers.putIfAbsent(name, recoveryWorker) != null) {
            throw new InvalidArgumentException("database", "'" + name + "' is already registered");
        }
        try {
            if (!recoveryWorker.openIfUsed()) {
                LOG.log(
                        System.Logger.Level.DEBUG,
                        "the first transaction creates the inbox table of database '" + name + "'");
            }
        } catch (SQLException | KvException e) {
            // A service can start while the database or the store is unavailable; its first transaction retries.
            LOG.log(System.Logger.Level.WARNING, "database '" + name + "' cannot be verified yet: " + e.getMessage());
        } catch (RuntimeException e) {
            recoveryWorkers.remove(name);
            throw e;
        }
        recoveryWorker.start();
        return new BranchDataSource(pool, () -> {
            OpenTransaction t = current.get();
            return t == null ? null : t.branch(recoveryWorker);
        });
    }

    /** Like {@link #call(TransactionWork)}, for a block that returns no result. */
    public <E extends Exception> void run(TransactionBlock<E> block) throws E {
        run(TIMEOUT, block);
    }

    /** Like {@link #run(TransactionBlock)}, with the given timeout, up to {@link #TIMEOUT_MAX}. */
    public <E extends Exception> void run(Duration timeout, TransactionBlock<E> block) throws E {
        this.<Boolean, E>call(timeout, t -> {
            block.run(t);
            return true;
        });
    }

    /**
     * Runs the block once, on the calling thread, and commits its work. All databases commit before
     * this method returns, unless one of another service has not done so by the timeout. If the block throws an exception, the
     * transaction is rolled back and the exception propagates unchanged.
     *
     * <p>If a transaction is already running on this thread, the block becomes part of it, and an exception from the
     * block rolls back the whole transaction.
     *
     * @return the result of the block
     * @throws IllegalStateException if called inside a local transaction, such as a {@code @Transactional} method, of a
     *     database that takes part
     * @throws RolledBackException if the transaction was rolled back for another reason; a retry may succeed
     * @throws NotPreparableException if the transaction was rolled back, and a retry would fail too
     * @throws DecisionUnknownException if the outcome is not known yet
     * @throws DamagedException if the transaction has committed, but a part of it was rolled back manually
     */
    public <T extends @Nullable Object, E extends Exception> T call(TransactionWork<T, E> work) throws E {
        return call(TIMEOUT, work);
    }

    /** Like {@link #call(TransactionWork)}, with the given timeout, up to {@link #TIMEOUT_MAX}. */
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
        OpenTransaction t = new OpenTransaction(begin(timeout), new StoreWork(store), names::next);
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
            throw new RolledBackException("cannot start a transaction: " + e.getMessage(), e);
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
                outer.rollBack("a nested block has thrown an exception");
            }
        }
    }

    /**
     * Takes part in another service's transaction: runs the block and prepares its work. Return the vote in the
     * response; {@link TransactionHeaders} defines HTTP headers for this. If this method throws an exception, respond
     * without a vote.
     *
     * <p>Accept headers only from your own services. Work that is prepared for a transaction that was never started
     * holds its locks until the deadline in the header, for up to 11 minutes.
     *
     * @param header the value of {@link GlobalTransaction#header} in the calling service
     * @return the result of the block, and the vote
     * @throws InvalidArgumentException if the header is malformed, belongs to another group or cluster, or has a
     *     deadline that is too far in the future
     */
    public <T extends @Nullable Object, E extends Exception> Joined<T> join(String header, TransactionWork<T, E> work)
            throws E {
        Context context = Context.parse(header);
        if (!context.group().equals(group.name())) {
            throw new InvalidArgumentException(
                    "header",
                    "the transaction belongs to group and cluster '" + context.group()
                            + "', but this service belongs to '" + group.name() + "'");
        }
        long left = context.deadlineMillis() - System.currentTimeMillis();
        if (left > TIMEOUT_MAX.plus(CLOCK_SKEW_MAX).toMillis()) {
            throw new InvalidArgumentException(
                    "header",
                    "the transaction's deadline is in " + Duration.ofMillis(left) + ", but the maximum timeout is "
                            + TIMEOUT_MAX + ": the header is forged, or the clocks differ");
        }
        if (current.get() != null) {
            throw new IllegalStateException("this thread is already in a transaction");
        }
        SpringTransactions.checkNone();
        BranchDataSource.checkNoLocalTransaction();
        String[] vote = new String[1];
        OpenTransaction t = new OpenTransaction(context, null, names::next);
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
        maintenance.begun(t);
        current.set(t);
        try {
            T result = work.call(t);
            current.remove();
            t.calls().seal();
            end.end(t);
            ended = true;
            return result;
        } catch (Throwable e) {
            addRefusals(t, e);
            if (!(e instanceof TransactionException) && !t.isDecided() && t.isExpired(System.currentTimeMillis())) {
                // The exception may explain the timeout, for example if the pool had no free connection.
                throw new RolledBackException(
                        "transaction " + t.id() + " is rolled back: it has timed out; its block ended with " + e, e);
            }
            throw e;
        } finally {
            current.remove();
            t.calls().seal();
            maintenance.ended(t);
            if (!ended) {
                coordinator.abort(t, "its block or an end of it has failed");
            }
        }
    }

    /** A framework may ignore the error of a refused statement, and then fail for a reason that hides it. */
    private static void addRefusals(OpenTransaction t, Throwable failure) {
        t.branches().forEach((recoveryWorker, branch) -> {
            String refusal = branch.refusal();
            if (refusal != null && !String.valueOf(failure.getMessage()).contains(refusal)) {
                failure.addSuppressed(
                        new NotPreparableException("database '" + recoveryWorker.database() + "': " + refusal, null));
            }
        });
    }

    /** Returns the transaction that is running on the calling thread, if any. */
    public Optional<GlobalTransaction> current() {
        return Optional.ofNullable(current.get());
    }

    /**
     * Returns the outcome of a transaction, given its {@link GlobalTransaction#id} or a
     * {@link DecisionUnknownException#id}.
     *
     * <p>A transaction that used only one database can be found only with the ID from the exception. That database is
     * then queried, so it must be registered in this instance; it keeps the outcome for a week. The result is
     * {@link TransactionOutcome#UNDECIDED} also if the outcome is no longer recorded.
     */
    public TransactionOutcome outcome(String id) {
        Optional<BranchName> alone = BranchName.parse(id);
        if (alone.isPresent()) {
            RecoveryWorker recoveryWorker = recoveryWorkers.get(alone.get().database());
            return recoveryWorker == null ? TransactionOutcome.UNDECIDED : recoveryWorker.outcome(alone.get());
        }
        return store.get(keys.decision(TransactionId.parse(id)))
                .map(found -> Decisions.outcome(Decisions.decision(found)))
                .orElse(TransactionOutcome.UNDECIDED);
    }

    /**
     * Stops recovery and the other background work. Open transactions of this process can then only roll back. The
     * pools and the client stay open.
     */
    @Override
    public void close() {
        outcomes.close();
        recoveryWorkers.values().forEach(RecoveryWorker::stop);
        recoveryWorkers.values().forEach(RecoveryWorker::close);
        coordinator.close();
        maintenance.close();
        names.close();
    }
}
