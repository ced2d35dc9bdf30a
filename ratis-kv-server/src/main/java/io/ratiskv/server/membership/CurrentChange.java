package io.ratiskv.server.membership;

import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.platform.Futures;
import io.ratiskv.server.membership.MembershipRefused.Reason;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the single membership change that may be in progress, and keeps its failure for the callers that have followed
 * it. Any other caller starts afresh, so the failure of an interrupted command does not fail its repetition.
 *
 * <p>Thread: any.
 */
final class CurrentChange {
    /** How often a leader tries to transfer leadership before the request fails. Writes proceed in between. */
    static final int HAND_OVERS_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger(CurrentChange.class);

    private final LongSupplier term;
    private final Object lock = new Object();
    private @Nullable Change change;
    /** The last change of the configuration that has failed. It outlasts the start of the change that corrects it. */
    private @Nullable Change failed;

    private @Nullable Change obsolete;
    private @Nullable Change cancelled;
    private int failedHandOvers;

    /** @param term supplies this member's current term */
    CurrentChange(LongSupplier term) {
        this.term = term;
    }

    /**
     * The most recently started change.
     *
     * @param awaited the member that must catch up first
     * @param handsOver whether this is an attempt to transfer leadership
     * @param callers those that wait for its outcome; guarded by the lock
     */
    record Change(
            MembershipRequest asked,
            String what,
            @Nullable GroupMember awaited,
            boolean handsOver,
            long term,
            CompletableFuture<Void> end,
            Set<Object> callers) {}

    /**
     * Returns the change in progress. A finished change is discarded, and its failure is reported to the request that
     * asked for it, unless an alternative remains to be tried, or a later election may have completed the change.
     */
    @Nullable
    Change takeEnded(MembershipRequest request, Object caller) {
        long now = term.getAsLong();
        synchronized (lock) {
            Change running = running();
            if (failed != null && failed.asked.equals(request) && failed.term == now && failed.callers.remove(caller)) {
                throw failed.equals(cancelled)
                        ? new MembershipRefused(Reason.FAILED, failed.what + " has failed: " + reasonOf(failed.end))
                        : failure(failed);
            }
            Change last = change;
            if (running != null || last == null) {
                return running;
            }
            if (request.hasReadmit() && !last.asked.hasReadmit()) {
                return null; // The outcome is left for the operator.
            }
            change = null;
            boolean again = last.asked.equals(request) && last.end.isCompletedExceptionally();
            failedHandOvers = again ? failedHandOvers + 1 : 0;
            if (failedHandOvers >= HAND_OVERS_MAX
                    || (again && last.callers.contains(caller) && hasTimedOut(last.end))) {
                failedHandOvers = 0;
                throw failure(last);
            }
            return null;
        }
    }

    /** Returns the change in progress, and sets a change of the configuration aside that has failed. Under the lock. */
    private @Nullable Change running() {
        Change last = change;
        if (last == null || !last.end.isDone()) {
            return last;
        }
        if (!last.handsOver && last.end.isCompletedExceptionally()) {
            failed = last.equals(obsolete) ? null : last;
            change = null;
            failedHandOvers = 0;
        }
        return null;
    }

    private static MembershipRefused failure(Change change) {
        return new MembershipRefused(
                Reason.FAILED,
                change.what + " has failed: " + reasonOf(change.end)
                        + ". Retry: if another leader has completed the change in the meantime, the request"
                        + " succeeds; otherwise the change starts again");
    }

    /** Notes that the caller waits for the outcome of the current change, if that is the one that it has asked for. */
    void follow(MembershipRequest request, Object caller) {
        synchronized (lock) {
            if (change != null && change.asked.equals(request)) {
                change.callers.add(caller);
            }
        }
    }

    /**
     * Runs a cancellation if this change is still in progress, so that it cannot hit the next one.
     *
     * @param restarts whether the change's callers start it again, instead of learning that it has failed
     */
    void cancel(Change which, boolean restarts, Runnable cancellation) {
        synchronized (lock) {
            if (which.equals(running())) {
                obsolete = restarts ? which : null;
                cancelled = which;
                cancellation.run();
            }
        }
    }

    /** The number of consecutive leadership transfers that have failed for the request. */
    int failedHandOvers() {
        synchronized (lock) {
            return failedHandOvers;
        }
    }

    /** Starts a change unless another one is in progress. Does nothing if the same change is in progress. */
    void start(
            MembershipRequest request,
            String what,
            @Nullable GroupMember awaited,
            Supplier<CompletableFuture<Void>> step) {
        start(request, what, awaited, false, step);
    }

    /** Starts an attempt to transfer leadership. */
    void startHandOver(
            MembershipRequest request, String what, GroupMember target, Supplier<CompletableFuture<Void>> step) {
        start(request, what, target, true, step);
    }

    private void start(
            MembershipRequest request,
            String what,
            @Nullable GroupMember awaited,
            boolean handsOver,
            Supplier<CompletableFuture<Void>> step) {
        long now = term.getAsLong();
        synchronized (lock) {
            Change running = running();
            if (running != null) {
                if (running.asked.equals(request) || (running.asked.hasReadmit() && !request.hasReadmit())) {
                    // A duplicate of the request, or a readmission, overtook this one while the members were polled.
                    return;
                }
                throw new MembershipRefused(
                        Reason.IN_PROGRESS, running.what + " is in progress; retry when it is done");
            }
            LOG.info("Begun: {}.", what);
            CompletableFuture<Void> end = step.get();
            change = new Change(
                    request, what, awaited, handsOver, now, end, Collections.newSetFromMap(new WeakHashMap<>()));
            if (failed != null && failed.asked.equals(request)) {
                failed = null;
            }
            end.whenComplete((ok, failure) -> {
                if (failure == null) {
                    LOG.info("Done: {}.", what);
                } else {
                    LOG.warn("Failed: {}: {}", what, reasonOf(end));
                }
            });
        }
    }

    /** The wait for a target that does not catch up is not repeated. */
    private static boolean hasTimedOut(CompletableFuture<Void> failed) {
        return failed.handle((ok, failure) -> Futures.cause(failure) instanceof TimeoutException)
                .join();
    }

    private static String reasonOf(CompletableFuture<Void> failed) {
        return failed.handle((ok, failure) -> String.valueOf(
                        failure == null ? null : Futures.cause(failure).getMessage()))
                .join();
    }
}
