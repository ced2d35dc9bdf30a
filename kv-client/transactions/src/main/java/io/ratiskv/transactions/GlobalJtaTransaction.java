package io.ratiskv.transactions;

import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import io.ratiskv.transactions.internal.jta.Enlistment;
import jakarta.transaction.Status;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A JTA transaction in which several databases, the store and called services take part. */
final class GlobalJtaTransaction extends JtaTransaction {
    private final Transactions engine;
    private final OpenTransaction t;
    private final boolean isBlock;

    GlobalJtaTransaction(
            JtaTransactions manager,
            Transactions engine,
            OpenTransaction t,
            JtaTransactions.Options options,
            boolean isBlock) {
        super(manager, options.isolation(), options.isReadOnly());
        this.engine = engine;
        this.t = t;
        this.isBlock = isBlock;
    }

    @Override
    OpenTransaction global() {
        return t;
    }

    @Override
    BranchDataSource.Source source(RecoveryWorker database) throws SQLException {
        try {
            return t.branch(database, this);
        } catch (NotPreparableException e) {
            // The other parts must not commit, even if the application catches this.
            markForRollback(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    @Override
    Collection<Enlistment> enlistments() {
        return List.copyOf(t.branches().values());
    }

    @Override
    public long deadlineMillis() {
        return t.context().deadlineMillis();
    }

    @Override
    public void markForRollback(String reason) {
        t.rollBack(reason);
    }

    @Override
    @Nullable
    String doom() {
        return t.doom();
    }

    @Override
    boolean isDemarcatedByCalls() {
        return !isBlock;
    }

    @Override
    void commitWork() {
        engine.commit(this, same -> true);
    }

    @Override
    void rollBackWork() {
        engine.rollBack(this);
    }

    /**
     * Called when this service has voted. A transaction that changes nothing here may never get a decision in the store.
     * Interposed synchronizations are those of persistence providers, to which its outcome then makes no difference.
     */
    void voted(boolean hasBranches) {
        prepared();
        if (!hasBranches) {
            synchronizations.completeInterposed(Status.STATUS_COMMITTED);
        }
        if (synchronizations.hasOrdinary() || synchronizations.hasInterposed()) {
            t.callbacks().addFirst(this::ended);
        }
    }

    @Override
    public String toString() {
        return "transaction " + t.id();
    }
}
