package io.ratiskv.client.internal;

import io.ratiskv.client.Member;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.client.connection.CallOptions;
import io.ratiskv.client.connection.Cluster;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks for one change again and again until it is done: the cluster answers each time how far it is, whoever leads by
 * then. The first answers may be lost, and "done" be the first that comes: the members before the change show whether
 * there was something to do.
 *
 * <p>Thread: callbacks.
 */
final class MembershipChangeDriver {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Cluster cluster;
    private final CallOptions options;
    private final MembershipChange change;
    private final Consumer<MembershipProgress> progress;
    private final CompletableFuture<Boolean> changed = new CompletableFuture<>();
    // It was seen under way, or was not so before.
    private boolean begun;

    private MembershipChangeDriver(
            Cluster cluster, CallOptions options, MembershipChange change, Consumer<MembershipProgress> progress) {
        this.cluster = cluster;
        this.options = options;
        this.change = change;
        this.progress = progress;
    }

    /** Completes with whether there was something to do. Cancelling stops asking; what was begun goes on. */
    static CompletableFuture<Boolean> take(
            Cluster cluster, CallOptions options, MembershipChange change, Consumer<MembershipProgress> progress) {
        MembershipChangeDriver steps = new MembershipChangeDriver(cluster, options.inCallersTrace(), change, progress);
        cluster.members(options).whenCompleteAsync(steps::begin, cluster.callbacks());
        return steps.changed;
    }

    /** Without an answer nothing is known of before, and the change itself may still get through. */
    private void begin(@Nullable List<Member> members, @Nullable Throwable failure) {
        try {
            begun = members != null && isNews(members);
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
            // Who leads is not in the configuration.
            case MOVE_LEADER -> false;
        };
    }

    /** Nobody above it on its thread sees what it throws: a malformed change, a client that was closed. */
    private void ask() {
        if (changed.isDone()) {
            return;
        }
        try {
            cluster.changeMembers(change, options).whenCompleteAsync(this::answered, cluster.callbacks());
        } catch (RuntimeException refused) {
            changed.completeExceptionally(refused);
        }
    }

    private void answered(MembershipProgress step, @Nullable Throwable failure) {
        try {
            if (failure != null) {
                changed.completeExceptionally(failure);
                return;
            }
            progress.accept(step);
            if (step.done()) {
                changed.complete(begun);
            } else {
                begun = true;
                cluster.after(PAUSE_NANOS, this::ask);
            }
        } catch (RuntimeException fromTheCallersCode) {
            changed.completeExceptionally(fromTheCallersCode);
        }
    }
}
