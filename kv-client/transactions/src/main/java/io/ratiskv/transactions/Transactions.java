package io.ratiskv.transactions;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.internal.kv.LinearizableReads;
import io.ratiskv.client.internal.local.BodyResult;
import io.ratiskv.client.internal.support.TransactionThread;
import io.ratiskv.transactions.RemoteCalls.Context;
import io.ratiskv.transactions.internal.ThreadTransactions;
import io.ratiskv.transactions.internal.database.Database;
import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import io.ratiskv.transactions.internal.jdbc.UnjoinedRequest;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Runs atomic transactions across the store and several databases, in one service or in several, using two-phase
 * commit.
 *
 * <pre>{@code
 * Transactions tx = Transactions.of(db, "shop");
 * DataSource orders = JtaTransactions.of(tx).database("orders", pool);
 *
 * tx.run(t -> {
 *     insertOrder(orders, order);                  // JDBC, or a framework that supports JTA
 *     t.vote(stock.take(order, t.header()));       // another service, with its own database
 *     t.put("orders/last", order.id());
 * });
 * }</pre>
 *
 * <p><b>Only work on the thread that runs the block takes part.</b> A parallel stream or an executor commits on its own.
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

    private static final String NOT_SUPPORTED = "0A000";

    private static final Pattern TABLE_NAME = Pattern.compile("([A-Za-z_]\\w{0,62}\\.)?[A-Za-z_]\\w{0,62}");

    /** As the application has passed it. */
    private final KvClient client;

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

    private final JtaTransactions jta = new JtaTransactions(this);

    private final AtomicBoolean hasWarnedOfOtherThread = new AtomicBoolean();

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

    Transactions(KvClient client, Namespace namespace, String group, TransactionMetrics metrics, Timing timing) {
        this.client = client;
        this.store = LinearizableReads.of(client);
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

    JtaTransactions jta() {
        return jta;
    }

    void afterEarlierBranches(Runnable action) {
        recoveryWorkers.values().forEach(database -> database.lateBranches().afterEarlier(action));
    }

    /** The common pool runs parallel streams, whose callers rarely expect another thread. */
    void warnOfOtherThread() {
        if (Thread.currentThread() instanceof ForkJoinWorkerThread worker
                && worker.getPool().equals(ForkJoinPool.commonPool())
                && maintenance.hasOpen()
                && hasWarnedOfOtherThread.compareAndSet(false, true)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "a parallel stream or an asynchronous task uses a database while another thread is in a global"
                            + " transaction. Its work does not take part in that transaction, and commits on its own",
                    new Exception("called from here; this is logged once"));
        }
    }

    RecoveryWorker register(String name, DataSource pool, String inboxTable) {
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
            if (database.isRouted()) {
                throw new NotPreparableException(
                        "database '" + name + "' cannot take part: its DataSource routes between others. Register each"
                                + " target under a name of its own, and route between the registered ones",
                        null);
            }
            if (!recoveryWorker.openIfUsed()) {
                LOG.log(
                        System.Logger.Level.DEBUG,
                        "the first transaction creates the inbox table of database '" + name + "'");
            }
        } catch (SQLException | KvException e) {
            // A service can start while the database or the store is unavailable; its first transaction retries.
            LOG.log(System.Logger.Level.WARNING, "database '" + name + "' cannot be verified yet: " + e.getMessage());
        } catch (RuntimeException e) {
            boolean lacksSetting =
                    e.getCause() instanceof SQLException cause && NOT_SUPPORTED.equals(cause.getSQLState());
            if (!lacksSetting) {
                recoveryWorkers.remove(name);
                throw e;
            }
            LOG.log(System.Logger.Level.WARNING, "only local transactions will work, because " + e.getMessage());
        }
        recoveryWorker.start();
        return recoveryWorker;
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
     * Runs the block once, on the calling thread, and commits its work. All databases commit before this method
     * returns, unless one of another service has not done so by the timeout. If the block throws an exception, the
     * transaction is rolled back and the exception propagates unchanged.
     *
     * <p>The commit waits, up to the timeout, for a future that the block returns and for the stages of its reads.
     *
     * <p>If a transaction is already running on this thread, the block becomes part of it, and an exception from the
     * block rolls back the whole transaction.
     *
     * @return the result of the block
     * @throws IllegalStateException if called inside a local transaction, such as a {@code @Transactional} method, of a
     *     database that takes part, or inside a store transaction of the same client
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
        checkNoLocalTransaction();
        OpenTransaction t = open(timeout);
        return commit(jta.enter(t), work);
    }

    private void checkNoLocalTransaction() {
        jta.checkNone();
        SpringTransactions.checkNone();
        BranchDataSource.checkNoLocalTransaction();
    }

    /** Starts a transaction, which {@link #commit} or {@link #rollBack} must end. */
    OpenTransaction open(Duration timeout) {
        if (TransactionThread.isInside()) {
            // If that store transaction is this client's, it refuses the decision. Fail before any work instead.
            client.transactWithoutResult(tx -> {});
        }
        OpenTransaction t = new OpenTransaction(client, begin(timeout), new StoreWork(store), names::next);
        maintenance.begun(t);
        return t;
    }

    void associate(@Nullable OpenTransaction t) {
        current.set(t);
        ThreadTransactions.set(this, t);
    }

    /** Runs the last work of a transaction, and commits. */
    <T extends @Nullable Object, E extends Exception> T commit(GlobalJtaTransaction block, TransactionWork<T, E> work)
            throws E {
        TransactionOutcome[] outcome = {TransactionOutcome.ROLLED_BACK};
        try {
            return within(block, work, () -> {
                outcome[0] = TransactionOutcome.UNDECIDED;
                try {
                    coordinator.commit(block.global());
                    outcome[0] = TransactionOutcome.COMMITTED;
                } catch (TransactionException e) {
                    outcome[0] = outcomeOf(e);
                    throw e;
                }
            });
        } finally {
            ended(block, outcome[0]);
        }
    }

    void rollBack(GlobalJtaTransaction block) {
        OpenTransaction t = block.global();
        block.leave();
        t.calls().seal();
        maintenance.ended(t);
        try {
            coordinator.abort(t, "it was rolled back");
        } finally {
            ended(block, TransactionOutcome.ROLLED_BACK);
        }
    }

    private void ended(GlobalJtaTransaction block, TransactionOutcome outcome) {
        OpenTransaction t = block.global();
        metrics.ended(outcome, Duration.ofNanos(System.nanoTime() - t.begunNanos()));
        block.ended(outcome);
        t.callbacks().run(outcome);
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
            outer.await(result);
            BodyResult.failure(result)
                    .ifPresent(e -> outer.rollBack("a nested block has returned a failed future: " + e));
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
        UnjoinedRequest.permitWrites();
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
        checkNoLocalTransaction();
        String[] vote = new String[1];
        OpenTransaction t = new OpenTransaction(client, context, null, names::next);
        maintenance.begun(t);
        GlobalJtaTransaction block = jta.enter(t);
        try {
            T result = within(block, work, () -> vote[0] = prepare(block));
            return new Joined<>(result, vote[0]);
        } catch (Throwable e) {
            // Without a vote, nothing of this block can commit.
            block.ended(TransactionOutcome.ROLLED_BACK);
            t.callbacks().run(TransactionOutcome.ROLLED_BACK);
            throw e;
        }
    }

    private String prepare(GlobalJtaTransaction block) {
        OpenTransaction t = block.global();
        List<BranchName> branches = coordinator.prepare(t);
        block.voted(!branches.isEmpty());
        if (t.callbacks().seal()) {
            outcomes.await(t.context(), t.callbacks(), branches);
        }
        return RemoteCalls.vote(t.context(), branches);
    }

    private <T extends @Nullable Object, E extends Exception> T within(
            GlobalJtaTransaction block, TransactionWork<T, E> work, Runnable end) throws E {
        OpenTransaction t = block.global();
        boolean ended = false;
        try {
            T result = work.call(t);
            t.await(result);
            t.returned(result);
            block.beforeCompletion();
            block.leave();
            t.calls().seal();
            end.run();
            ended = true;
            return result;
        } catch (Throwable e) {
            t.addRefusals(e);
            if (!(e instanceof TransactionException) && !t.isDecided() && t.isExpired(System.currentTimeMillis())) {
                // The exception may explain the timeout, for example if the pool had no free connection.
                throw new RolledBackException(
                        "transaction " + t.id() + " is rolled back: it has timed out; its block ended with " + e, e);
            }
            throw e;
        } finally {
            block.leave();
            t.calls().seal();
            maintenance.ended(t);
            if (!ended) {
                coordinator.abort(t, "its block or an end of it has failed");
            }
        }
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
