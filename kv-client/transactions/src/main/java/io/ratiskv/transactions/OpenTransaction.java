package io.ratiskv.transactions;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.internal.local.BodyResult;
import io.ratiskv.client.internal.local.ForwardingTransaction;
import io.ratiskv.transactions.RemoteCalls.Context;
import io.ratiskv.transactions.internal.ThreadTransactions;
import io.ratiskv.transactions.internal.jta.Enlistment;
import io.ratiskv.transactions.internal.jta.GlobalEnlistment;
import io.ratiskv.transactions.internal.jta.TransactionParts;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state of the transaction that a thread is running: its branches in this process, its calls to other
 * services, and its work in the store.
 */
final class OpenTransaction extends ForwardingTransaction
        implements GlobalTransaction, TransactionParts, ThreadTransactions.Running {
    private final KvClient client;
    private final Context context;
    private final @Nullable StoreWork store;
    private final RemoteCalls calls;
    private final Callbacks callbacks;
    private final Map<RecoveryWorker, GlobalEnlistment> branches = new LinkedHashMap<>();
    private final Map<RecoveryWorker, BranchName> branchNames = new ConcurrentHashMap<>();
    private final Set<RecoveryWorker> unconfirmed = ConcurrentHashMap.newKeySet();
    private final Supplier<TransactionId> numbers;
    private final long begunNanos = System.nanoTime();
    private volatile @Nullable String refusal;
    private boolean decided;
    private @Nullable Object result;

    /** Cleanup code may begin a transaction on a thread that is already interrupted. */
    private final boolean beganInterrupted = Thread.currentThread().isInterrupted();

    /**
     * @param store null in a service that was called
     * @param numbers supplies the numbers of branches
     */
    OpenTransaction(KvClient client, Context context, @Nullable StoreWork store, Supplier<TransactionId> numbers) {
        this.client = client;
        this.numbers = numbers;
        this.context = context;
        this.store = store;
        this.calls = new RemoteCalls(context);
        this.callbacks = new Callbacks(context.id());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    public boolean usesClient(Object other) {
        return client == other;
    }

    Context context() {
        return context;
    }

    RemoteCalls calls() {
        return calls;
    }

    Callbacks callbacks() {
        return callbacks;
    }

    /** Returns the branches in the order in which their databases were first used. */
    Map<RecoveryWorker, GlobalEnlistment> branches() {
        return branches;
    }

    /** Returns the database's branch, and starts it if necessary. */
    GlobalEnlistment branch(RecoveryWorker recoveryWorker, Enlistment.Terms terms) throws SQLException {
        recoveryWorker.open();
        synchronized (branches) {
            return branches.computeIfAbsent(
                    recoveryWorker, used -> new GlobalEnlistment(used.database(), () -> nameForServer(used), terms));
        }
    }

    /** The first call assigns the name, and may wait for the store. */
    BranchName branchName(RecoveryWorker recoveryWorker) {
        return branchNames.computeIfAbsent(
                recoveryWorker,
                used -> new BranchName(
                        context.group(),
                        context.id(),
                        used.database().name(),
                        numbers.get(),
                        context.deadlineMillis()));
    }

    private String nameForServer(RecoveryWorker recoveryWorker) throws SQLException {
        try {
            return branchName(recoveryWorker).toString();
        } catch (KvException e) {
            throw new SQLTransientConnectionException(
                    "cannot begin a branch in database '" + recoveryWorker.database() + "': " + e.getMessage(), e);
        }
    }

    /** The databases whose branch has changes, and which this process has not seen commit it. */
    Set<RecoveryWorker> unconfirmed() {
        return unconfirmed;
    }

    /** Whether a branch of this process may still commit, unless the transaction is rolled back. */
    boolean hasLateBranches() {
        return !unconfirmed.isEmpty() && !callbacks.isApplied();
    }

    /** Once the late branches have ended, passes their outcome; {@link TransactionOutcome#UNDECIDED} if they differ. */
    void awaitLateBranches(TransactionOutcome known, Consumer<TransactionOutcome> action) {
        List<CompletableFuture<Boolean>> ends = unconfirmed.stream()
                .map(database -> database.lateBranches().await(branchName(database)))
                .toList();
        CompletableFuture.allOf(ends.toArray(new CompletableFuture<?>[0]))
                .thenRun(() -> {
                    if (ends.stream().allMatch(CompletableFuture::join)) {
                        action.accept(TransactionOutcome.COMMITTED);
                    } else if (known == TransactionOutcome.COMMITTED
                            || ends.stream().anyMatch(CompletableFuture::join)) {
                        action.accept(TransactionOutcome.UNDECIDED);
                    } else {
                        action.accept(TransactionOutcome.ROLLED_BACK);
                    }
                })
                .exceptionally(e -> {
                    Transactions.LOG.log(Level.ERROR, "a callback of transaction " + id() + " has failed", e);
                    return null;
                });
    }

    @Override
    public boolean afterLateBranches(Runnable action) {
        boolean waits = hasLateBranches();
        if (waits) {
            awaitLateBranches(TransactionOutcome.UNDECIDED, outcome -> action.run());
        }
        return waits;
    }

    @Override
    public boolean hasChangesElsewhere() {
        return !calls.branches().isEmpty() || (store != null && store.hasChanges());
    }

    @Override
    public void addRefusals(Throwable failure) {
        branches.forEach((recoveryWorker, branch) -> {
            String refused = branch.refusal();
            if (refused != null
                    && Stream.concat(Stream.of(failure), Stream.of(failure.getSuppressed()))
                            .noneMatch(
                                    known -> String.valueOf(known.getMessage()).contains(refused))) {
                failure.addSuppressed(
                        new NotPreparableException("database '" + recoveryWorker.database() + "': " + refused, null));
            }
        });
    }

    /** Notes what the block has returned, which may show that its work is incomplete. */
    void returned(@Nullable Object value) {
        result = value;
    }

    /** Waits for a future that a block has returned, while its work can still vote and write. */
    void await(@Nullable Object value) {
        if (!BodyResult.await(value, Duration.ofMillis(context().deadlineMillis() - System.currentTimeMillis()))) {
            rollBack("it has timed out, or was interrupted, while it waited for the future that its block has returned,"
                    + " which must not wait for the commit");
        }
    }

    @Nullable
    Object result() {
        return result;
    }

    boolean wasInterrupted() {
        return !beganInterrupted && Thread.currentThread().isInterrupted();
    }

    /** Notes that a decision has been requested from the store, so that no separate abort needs to be recorded. */
    void decided() {
        decided = true;
    }

    boolean isDecided() {
        return decided;
    }

    /** Returns why the transaction can only roll back, or null if it can still commit. */
    @Nullable
    String refusal() {
        String known = refusal;
        return known == null && calls.isOpen()
                ? "a call to another service returned no vote" + RemoteCalls.MAY_HAVE_COMMITTED
                : known;
    }

    /** Like {@link #refusal}, while calls may still be running. */
    @Nullable
    String doom() {
        return refusal;
    }

    long begunNanos() {
        return begunNanos;
    }

    boolean isExpired(long nowMillis) {
        return nowMillis >= context.deadlineMillis();
    }

    /** The transaction has timed out: stops its statements and releases its locks. Any thread; never waits. */
    void expire() {
        refuse("it has timed out");
        synchronized (branches) {
            branches.values().forEach(GlobalEnlistment::expire);
        }
    }

    private void refuse(String reason) {
        if (refusal == null) {
            refusal = reason;
        }
    }

    @Override
    public String id() {
        return context.id().toString();
    }

    @Override
    public String header() {
        return calls.begin();
    }

    @Override
    public void vote(@Nullable String vote) {
        String reason = calls.end(vote);
        if (reason != null) {
            refuse(reason);
            throw new RolledBackException(reason, null);
        }
    }

    @Override
    public void rollBack(String reason) {
        refuse(reason);
    }

    @Override
    public void afterCompletion(Consumer<TransactionOutcome> callback) {
        callbacks.add(callback);
    }

    StoreWork store() {
        if (store == null) {
            throw new IllegalStateException("only the service that started transaction " + context.id()
                    + " can write to the store in it: return the data in the response, and write it there");
        }
        return store;
    }

    @Override
    protected <T> T forward(Function<Transaction, T> call) {
        return call.apply(store());
    }
}
