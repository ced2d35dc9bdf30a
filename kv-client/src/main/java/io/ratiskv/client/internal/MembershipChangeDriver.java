package io.ratiskv.client.internal;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Member;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.codec.AdminRpcs;
import io.ratiskv.client.internal.support.ApplicationCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the request for a membership change until the change is complete. The current leader responds to each request
 * with the progress. Early responses may be lost, so that the first to arrive already says "done"; the member list from
 * before the change then shows whether anything changed.
 *
 * <p>Thread: the callback executor.
 */
final class MembershipChangeDriver {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Cluster cluster;
    private final CallOptions options;
    private final MembershipChange change;
    private final Consumer<MembershipProgress> progress;
    private final CompletableFuture<Boolean> changed = new CompletableFuture<>();
    private boolean differsFromEarlierMembers;
    private boolean seenInProgress;

    private MembershipChangeDriver(
            Cluster cluster, CallOptions options, MembershipChange change, Consumer<MembershipProgress> progress) {
        this.cluster = cluster;
        this.options = options;
        this.change = change;
        this.progress = progress;
    }

    /**
     * Completes with whether anything changed. Cancelling stops the requests, but a change that has started continues.
     */
    static CompletableFuture<Boolean> take(
            Cluster cluster, CallOptions options, MembershipChange change, Consumer<MembershipProgress> progress) {
        MembershipChangeDriver steps = new MembershipChangeDriver(cluster, options.inCallersTrace(), change, progress);
        cluster.call(AdminRpcs.members(), options).whenCompleteAsync(steps::begin, cluster.callbacks());
        return steps.changed;
    }

    /** If the member list could not be read, the earlier state is unknown, but the change itself may still succeed. */
    private void begin(@Nullable List<Member> members, @Nullable Throwable failure) {
        if (failure instanceof ClientClosedException) {
            changed.completeExceptionally(failure);
            return;
        }
        try {
            differsFromEarlierMembers = members != null && isNews(members);
        } catch (RuntimeException malformed) {
            changed.completeExceptionally(malformed);
        }
        ask();
    }

    private boolean isNews(List<Member> members) {
        Member wanted = change.member();
        Optional<Member> known =
                members.stream().filter(each -> each.id().equals(wanted.id())).findFirst();
        return switch (change.kind()) {
            case ADD, REPLACE ->
                known.filter(each -> each.raftAddress().equals(wanted.raftAddress())
                                && each.clientAddress().equals(wanted.clientAddress()))
                        .isEmpty();
            case REMOVE -> known.isPresent();
            // The member list does not show the leader.
            case MOVE_LEADER -> false;
        };
    }

    /**
     * Catches failures such as an invalid change or a closed client, because no caller on this thread would see them.
     */
    private void ask() {
        if (changed.isDone()) {
            return;
        }
        try {
            cluster.call(AdminRpcs.changeMembers(change), options)
                    .whenCompleteAsync(this::answered, cluster.callbacks());
        } catch (RuntimeException refused) {
            failed(refused);
        }
    }

    private void answered(MembershipProgress step, @Nullable Throwable failure) {
        if (failure != null) {
            failed(failure);
            return;
        }
        ApplicationCode.run(
                () -> {
                    progress.accept(step);
                    if (step.done()) {
                        changed.complete(differsFromEarlierMembers || seenInProgress);
                    } else {
                        seenInProgress = true;
                        // The client's own timer would drop the task if the client is closed meanwhile.
                        CompletableFuture.delayedExecutor(PAUSE_NANOS, TimeUnit.NANOSECONDS, cluster.ownCallbacks())
                                .execute(this::ask);
                    }
                },
                changed::completeExceptionally);
    }

    /** The failure of one request does not tell the outcome of the change, which an earlier one may have started. */
    private void failed(Throwable failure) {
        if (failure instanceof KvException last
                && last.outcome() == Outcome.NOT_APPLIED
                && (seenInProgress || last instanceof UnavailableException || last instanceof ClientClosedException)) {
            changed.completeExceptionally(last.ofUnfinishedChange());
        } else {
            changed.completeExceptionally(failure);
        }
    }
}
