package io.ratiskv.transactions;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.UserTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A Jakarta Transactions manager over ordinary connection pools. Its log is the store, so a service needs neither a disk
 * nor a stable name.
 *
 * <pre>{@code
 * Transactions tx = Transactions.of(db, "shop");
 * JtaTransactions jta = JtaTransactions.of(tx);
 * DataSource orders = jta.database("orders", pool);
 *
 * tx.run(t -> {                                    // or jta.begin() and jta.commit()
 *     insertOrder(orders, order);
 *     t.vote(stock.take(order, t.header()));
 * });
 * }</pre>
 *
 * <p>Each block of {@link Transactions#call} and {@link Transactions#join} is the JTA transaction of its thread, and
 * {@link Transactions#current} returns the global transaction that {@link #begin()} has started. <b>Work on another thread
 * does not take part.</b> The cause of each checked exception of {@link #commit} is a {@link TransactionException}. This
 * class is thread-safe.
 */
public final class JtaTransactions implements TransactionManager, UserTransaction, TransactionSynchronizationRegistry {
    /**
     * How a transaction begins.
     *
     * @param isGlobal false for an ordinary transaction in one database, in which neither the store nor called services
     *     take part, and which does not need the cluster
     * @param isolation a level of {@link Connection}, or {@link Connection#TRANSACTION_NONE} for that of each pool
     * @param timeout zero for the default: {@link Transactions#TIMEOUT} if it is global, and otherwise none
     */
    public record Options(boolean isGlobal, int isolation, boolean isReadOnly, Duration timeout) {
        /** What {@link #begin()} uses. */
        public static final Options GLOBAL = new Options(true, Connection.TRANSACTION_NONE, false, Duration.ZERO);

        /** An ordinary transaction in one database. */
        public static final Options LOCAL = new Options(false, Connection.TRANSACTION_NONE, false, Duration.ZERO);

        /** Validates the isolation level and the timeout. */
        public Options {
            if (!Set.of(
                            Connection.TRANSACTION_NONE,
                            Connection.TRANSACTION_READ_UNCOMMITTED,
                            Connection.TRANSACTION_READ_COMMITTED,
                            Connection.TRANSACTION_REPEATABLE_READ,
                            Connection.TRANSACTION_SERIALIZABLE)
                    .contains(isolation)) {
                throw new InvalidArgumentException("isolation", isolation + " is not an isolation level of JDBC");
            }
            if (timeout.isNegative() || (isGlobal && timeout.compareTo(Transactions.TIMEOUT_MAX) > 0)) {
                throw new InvalidArgumentException(
                        "timeout",
                        "must not be negative, and for a global transaction at most " + Transactions.TIMEOUT_MAX
                                + ", is " + timeout);
            }
        }
    }

    private static final String ENDED_ELSEWHERE = "another thread has ended the transaction of this thread";

    private final Transactions engine;

    @SuppressWarnings("ThreadLocalUsage") // Each instance tracks its own transactions.
    private final ThreadLocal<@Nullable JtaTransaction> current = new ThreadLocal<>();

    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<Duration> timeouts = ThreadLocal.withInitial(() -> Duration.ZERO);

    JtaTransactions(Transactions engine) {
        this.engine = engine;
    }

    /** Returns the manager of these transactions; always the same one. */
    public static JtaTransactions of(Transactions transactions) {
        return transactions.jta();
    }

    /** @throws IllegalStateException if a block cannot start on this thread */
    void checkNone() {
        if (current.get() != null) {
            throw new IllegalStateException("a global transaction cannot start inside a local one, such as that of a"
                    + " @Transactional method, whose work would commit independently: start the global one first");
        }
    }

    /** Makes a block the JTA transaction of its thread. */
    GlobalJtaTransaction enter(OpenTransaction t) {
        GlobalJtaTransaction block = new GlobalJtaTransaction(this, engine, t, Options.GLOBAL, true);
        associate(block);
        return block;
    }

    /**
     * Registers a database, and returns the {@code DataSource} that the application must use for it. In a transaction, all
     * its connections are handles to one connection of the pool, on which {@code commit}, {@code rollback} and
     * {@code setAutoCommit(true)} fail the transaction. Outside one, they behave like the pool's own.
     *
     * <p>The first global transaction creates the table {@code inbox} in the database, and each leaves a row there for a
     * week. From then on, one connection of the pool is reserved for finishing prepared transactions.
     *
     * @param name the name of the database; all instances that use it must use this name, and no other database may
     *     have it
     * @throws NotPreparableException if the pool routes between databases, or if the database responds and cannot take
     *     part. A PostgreSQL server without prepared transactions, or an unsupported product such as H2, is accepted
     *     for local transactions only
     */
    public DataSource database(String name, DataSource pool) {
        return database(name, pool, Transactions.INBOX);
    }

    /**
     * Like {@link #database(String, DataSource)}, with another name for the inbox table.
     *
     * @param inboxTable letters, digits and underscores, optionally with a schema; it must be the same in all instances
     *     of the service
     */
    public DataSource database(String name, DataSource pool, String inboxTable) {
        RecoveryWorker database = engine.register(name, pool, inboxTable);
        return new BranchDataSource(pool, () -> {
            JtaTransaction transaction = current.get();
            if (transaction == null) {
                engine.warnOfOtherThread();
                return null;
            }
            if (!transaction.isOpen()) {
                throw new SQLException(ENDED_ELSEWHERE, "25000");
            }
            return transaction.source(database);
        });
    }

    /**
     * Protects a cache from the branches that an earlier process has left prepared in the registered databases, and
     * that may still commit. Call this at startup, after the registration.
     *
     * @param clear runs on a background thread once those branches are known, and again whenever some have ended
     */
    public void afterEarlierBranches(Runnable clear) {
        engine.afterEarlierBranches(requireNonNull(clear, "clear"));
    }

    /** Begins a global transaction. */
    @Override
    public void begin() throws NotSupportedException, SystemException {
        begin(new Options(true, Connection.TRANSACTION_NONE, false, timeouts.get()));
    }

    /**
     * Begins a transaction on the calling thread.
     *
     * @throws NotSupportedException if the thread is in a transaction
     * @throws SystemException if a global transaction cannot start, because the store does not respond
     */
    public void begin(Options options) throws NotSupportedException, SystemException {
        if (current.get() != null) {
            throw new NotSupportedException("transactions cannot be nested: join the running one, or suspend it");
        }
        if (!options.isGlobal()) {
            associate(new LocalJtaTransaction(this, options));
            return;
        }
        try {
            OpenTransaction t = engine.open(options.timeout().isZero() ? Transactions.TIMEOUT : options.timeout());
            associate(new GlobalJtaTransaction(this, engine, t, options, false));
        } catch (RolledBackException e) {
            throw JtaTransaction.withCause(new SystemException(e.getMessage()), e);
        }
    }

    /**
     * Makes sure that the thread's transaction runs at this isolation level. One that began without a level adopts it, unless
     * it has already used a database at another.
     *
     * @param mayWeaken false if other work relies on the pools' levels; a database whose level is stricter then fails the
     *     transaction
     * @throws NotPreparableException if it has another level; the transaction is not affected
     */
    public void requireIsolation(int level, boolean mayWeaken) throws SQLException {
        required().requireIsolation(level, mayWeaken);
    }

    @Override
    public void commit() throws RollbackException, HeuristicMixedException, SystemException {
        JtaTransaction transaction = required();
        if (!transaction.isOpen()) {
            associate(null);
            if (transaction.getStatus() == Status.STATUS_ROLLEDBACK) {
                throw new RollbackException(ENDED_ELSEWHERE);
            }
            throw new IllegalStateException(ENDED_ELSEWHERE);
        }
        transaction.commit();
    }

    @Override
    public void rollback() {
        JtaTransaction transaction = required();
        if (!transaction.isOpen()) {
            associate(null);
            if (transaction.getStatus() == Status.STATUS_ROLLEDBACK) {
                return;
            }
        }
        transaction.rollback();
    }

    @Override
    public void setRollbackOnly() {
        required().setRollbackOnly();
    }

    @Override
    public boolean getRollbackOnly() {
        return required().getStatus() == Status.STATUS_MARKED_ROLLBACK;
    }

    @Override
    public int getStatus() {
        JtaTransaction transaction = current.get();
        return transaction == null ? Status.STATUS_NO_TRANSACTION : transaction.getStatus();
    }

    @Override
    public int getTransactionStatus() {
        return getStatus();
    }

    @Override
    public @Nullable Transaction getTransaction() {
        return current.get();
    }

    @Override
    public @Nullable Object getTransactionKey() {
        return current.get();
    }

    /** Applies to the later calls of {@link #begin()} on this thread. The limit is {@link Transactions#TIMEOUT_MAX}. */
    @Override
    public void setTransactionTimeout(int seconds) throws SystemException {
        if (seconds < 0 || seconds > Transactions.TIMEOUT_MAX.toSeconds()) {
            throw new SystemException(
                    "the timeout must be from 0 to " + Transactions.TIMEOUT_MAX.toSeconds() + " s, is " + seconds);
        }
        timeouts.set(Duration.ofSeconds(seconds));
    }

    @Override
    public @Nullable Transaction suspend() {
        return associate(null);
    }

    @Override
    public void resume(@Nullable Transaction suspended) throws InvalidTransactionException {
        if (current.get() != null) {
            throw new IllegalStateException("this thread is already in a transaction");
        }
        if (suspended == null) {
            return;
        }
        if (!(suspended instanceof JtaTransaction own) || !own.belongsTo(this) || !own.isOpen()) {
            throw new InvalidTransactionException(suspended + " has ended, or belongs to another manager");
        }
        associate(own);
    }

    /**
     * If a database may commit its branch later, as after an unknown outcome, {@code afterCompletion} runs on a
     * background thread when the branches of this process have ended.
     */
    @Override
    public void registerInterposedSynchronization(Synchronization synchronization) {
        required().registerInterposed(requireNonNull(synchronization, "synchronization"));
    }

    @Override
    public void putResource(Object key, @Nullable Object value) {
        required().resources().compute(key, (same, before) -> value);
    }

    @Override
    public @Nullable Object getResource(Object key) {
        return required().resources().get(key);
    }

    private JtaTransaction required() {
        JtaTransaction transaction = current.get();
        if (transaction == null) {
            throw new IllegalStateException("this thread is not in a transaction");
        }
        return transaction;
    }

    /** Returns the thread's previous transaction. */
    @Nullable
    JtaTransaction associate(@Nullable JtaTransaction transaction) {
        JtaTransaction before = current.get();
        current.set(transaction);
        engine.associate(transaction == null ? null : transaction.global());
        return before;
    }
}
