package io.ratiskv.server.membership;

import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.platform.Futures;
import io.ratiskv.server.membership.MembershipRefused.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the single membership change that may be in progress, and keeps its outcome until a request collects it.
 * Thread: any.
 */
final class CurrentChange {
    /** How often a leader tries to transfer leadership before the request fails. Writes proceed in between. */
    static final int HAND_OVERS_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger(CurrentChange.class);

    private final LongSupplier term;
    private final Object lock = new Object();
    private @Nullable Change change;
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
     */
    record Change(
            MembershipRequest asked,
            String what,
            @Nullable GroupMember awaited,
            boolean handsOver,
            long term,
            CompletableFuture<Void> end) {}

    /**
     * Returns the change in progress. A finished change is discarded, and its failure is reported to the request that
     * asked for it, unless an alternative remains to be tried, or a later election may have completed the change.
     */
    @Nullable
    Change takeEnded(MembershipRequest request) {
        long now = term.getAsLong();
        Change last;
        synchronized (lock) {
            last = change;
            if (last == null || !last.end.isDone()) {
                return last;
            }
            if (request.hasReadmit() && !last.asked.hasReadmit()) {
                return null; // The outcome is left for the operator.
            }
            change = null;
            boolean again = last.asked.equals(request)
                    && last.end.isCompletedExceptionally()
                    && (last.handsOver || last.term == now);
            failedHandOvers = again && last.handsOver ? failedHandOvers + 1 : 0;
            if (!again || (last.handsOver && failedHandOvers < HAND_OVERS_MAX && !hasTimedOut(last.end))) {
                return null;
            }
            failedHandOvers = 0;
        }
        throw new MembershipRefused(
                Reason.FAILED,
                last.what + " has failed: " + reasonOf(last.end)
                        + ". Retry: if another leader has completed the change in the meantime, the request"
                        + " succeeds; otherwise the change starts again");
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
            Change running = change;
            if (running != null && !running.end.isDone()) {
                if (running.asked.equals(request)) {
                    // A duplicate of the request overtook this one while the members were polled.
                    return;
                }
                throw new MembershipRefused(
                        Reason.IN_PROGRESS, running.what + " is in progress; retry when it is done");
            }
            LOG.info("Begun: {}.", what);
            CompletableFuture<Void> end = step.get();
            change = new Change(request, what, awaited, handsOver, now, end);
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
