package io.ratiskv.transactions;

import io.ratiskv.client.internal.support.ApplicationCode;
import jakarta.transaction.Synchronization;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The synchronizations of a JTA transaction. Interposed ones run after the others before the completion, and before them
 * afterwards. One thread at a time uses an instance.
 */
final class Synchronizations {
    /** Synchronizations that keep registering others would otherwise never end. */
    private static final int COUNT_MAX = 100_000;

    private final List<Synchronization> ordinary = new ArrayList<>();
    private final List<Synchronization> interposed = new ArrayList<>();
    private boolean haveInterposedBegun;

    void add(Synchronization synchronization, boolean isInterposed) {
        if (!isInterposed && haveInterposedBegun) {
            throw new IllegalStateException("the interposed synchronizations have begun, so only those can be added");
        }
        if (ordinary.size() + interposed.size() >= COUNT_MAX) {
            throw new IllegalStateException("a transaction can have at most " + COUNT_MAX + " synchronizations");
        }
        (isInterposed ? interposed : ordinary).add(synchronization);
    }

    boolean hasOrdinary() {
        return !ordinary.isEmpty();
    }

    boolean hasInterposed() {
        return !interposed.isEmpty();
    }

    /** Moves the interposed ones to a new instance, which another thread may complete. */
    Synchronizations takeInterposed() {
        Synchronizations taken = new Synchronizations();
        taken.interposed.addAll(interposed);
        interposed.clear();
        return taken;
    }

    /** Includes those that are added meanwhile. Stops at an exception, or once the transaction cannot commit. */
    void beforeCompletion(BooleanSupplier canCommit) {
        for (int i = 0; i < ordinary.size() && canCommit.getAsBoolean(); i++) {
            ordinary.get(i).beforeCompletion();
        }
        haveInterposedBegun = true;
        for (int i = 0; i < interposed.size() && canCommit.getAsBoolean(); i++) {
            interposed.get(i).beforeCompletion();
        }
    }

    /** Each runs once. A failure changes neither the outcome nor the others. */
    void afterCompletion(int status) {
        completeInterposed(status);
        complete(ordinary, status);
    }

    void completeInterposed(int status) {
        complete(interposed, status);
    }

    private static void complete(List<Synchronization> waiting, int status) {
        List<Synchronization> due = List.copyOf(waiting);
        waiting.clear();
        for (Synchronization synchronization : due) {
            ApplicationCode.run(
                    () -> synchronization.afterCompletion(status),
                    failure -> Transactions.LOG.log(
                            Level.ERROR, "a synchronization has failed after the completion", failure));
        }
    }
}
