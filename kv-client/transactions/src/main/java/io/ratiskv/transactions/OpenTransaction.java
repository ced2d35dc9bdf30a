package io.ratiskv.transactions;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Message;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Settlement;
import io.ratiskv.transactions.RemoteCalls.Context;
import io.ratiskv.transactions.jdbc.Branch;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The transaction that a thread is in: what it has done so far, in this process and by calls of others. */
final class OpenTransaction implements GlobalTransaction {
    private final Context context;
    private final @Nullable StoreWork store;
    private final RemoteCalls calls;
    private final Callbacks callbacks;
    private final Map<Keeper, Branch> branches = new LinkedHashMap<>();
    private volatile @Nullable String refusal;
    private boolean awaitsAll;
    private boolean decided;

    /** @param store null in a service that was called */
    OpenTransaction(Context context, @Nullable StoreWork store) {
        this.context = context;
        this.store = store;
        this.calls = new RemoteCalls(context);
        this.callbacks = new Callbacks(context.id());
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

    /** In the order in which they were first used. */
    Map<Keeper, Branch> branches() {
        return branches;
    }

    /** The database's part, begun if need be. */
    Branch branch(Keeper keeper) throws SQLException {
        keeper.open();
        synchronized (branches) {
            return branches.computeIfAbsent(
                    keeper, used -> new Branch(used.database().pool()));
        }
    }

    /** The store has been asked for a decision; nobody need be notified of another one. */
    void decided() {
        decided = true;
    }

    boolean isDecided() {
        return decided;
    }

    boolean awaitsAll() {
        return awaitsAll;
    }

    /** Why it can only roll back; null if nothing speaks against a commit. */
    @Nullable
    String refusal() {
        String known = refusal;
        return known == null && calls.isOpen() ? "a call was not answered with a vote" : known;
    }

    boolean isExpired(long nowMillis) {
        return nowMillis >= context.deadlineMillis();
    }

    /** The transaction has timed out: stops its statements and releases its locks. Any thread; never waits. */
    void expire() {
        refuse("its time is over");
        synchronized (branches) {
            branches.values().forEach(Branch::expire);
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
    public void awaitAll() {
        awaitsAll = true;
    }

    @Override
    public void afterCompletion(Consumer<TransactionOutcome> callback) {
        callbacks.add(callback);
    }

    StoreWork store() {
        if (store == null) {
            throw new IllegalStateException("only the service that began transaction " + context.id()
                    + " writes to the store in it: let the answer say what to write");
        }
        return store;
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
        return store().get(key);
    }

    @Override
    public RangeResult range(Range range) {
        return store().range(range);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        store().put(key, value);
    }

    @Override
    public void putKeepingLease(Bytes key, Bytes value) {
        store().putKeepingLease(key, value);
    }

    @Override
    public void delete(Bytes key) {
        store().delete(key);
    }

    @Override
    public void send(Message message) {
        store().send(message);
    }

    @Override
    public void settle(Settlement settlement) {
        store().settle(settlement);
    }

    @Override
    public OptionalLong snapshotRevision() {
        return store().snapshotRevision();
    }
}
