package io.ratiskv.server.membership;

import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.server.membership.AddressProbe.NotAnswered;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Requests readmission for a member whose current incarnation is in no configuration. The leader decides, and its
 * response is logged.
 *
 * <p>Thread: {@link #look} on one thread, about every half second; responses on any.
 */
public final class RejoinRequester {
    private final Group group;
    private final @Nullable GroupMember self;
    private final List<String> endpoints;
    private final AddressProbe others;
    private final Consumer<String> note;
    private final AtomicBoolean asking = new AtomicBoolean();
    private boolean reported;
    private String noted = "";

    /**
     * @param self this member with its advertised addresses; null if none are configured, in which case it can only be
     *     added
     * @param endpoints client addresses of members that may know the cluster
     */
    public RejoinRequester(
            Group group,
            @Nullable GroupMember self,
            List<String> endpoints,
            AddressProbe others,
            Consumer<String> note) {
        this.group = group;
        this.self = self;
        this.endpoints = List.copyOf(endpoints);
        this.others = others;
        this.note = note;
    }

    /** Requests readmission if this member is not in the configuration. Never blocks. */
    public void look() {
        if (reported) {
            return;
        }
        if (group.configuration().contains(group.self())) {
            reported = true;
            noteOnce("This member is in the cluster.");
            return;
        }
        GroupMember who = self;
        if (who == null || endpoints.isEmpty()) {
            noteOnce("This member is in no cluster: it waits for 'member add'.");
            return;
        }
        if (asking.compareAndSet(false, true)) {
            MembershipRequest readmit =
                    MembershipRequest.newBuilder().setReadmit(who.toMessage()).build();
            // Start from a completed stage, so that a synchronous exception also ends the request.
            CompletableFuture.completedFuture(readmit)
                    .thenCompose(request -> ask(request, new LinkedHashSet<>(endpoints), new LinkedHashSet<>()))
                    .whenComplete((answer, failure) -> {
                        asking.set(false);
                        noteOnce(failure == null ? answer : sentence(failure));
                    });
        }
    }

    /** Tries each endpoint once, one after the other. A member that is named as the leader is tried first. */
    private CompletableFuture<String> ask(MembershipRequest request, Set<String> unasked, Set<String> asked) {
        String next = unasked.iterator().next();
        unasked.remove(next);
        asked.add(next);
        return others.ask(next, request)
                .thenApply(answer -> "Requested readmission to the cluster: " + answer.getWhat() + ".")
                .exceptionallyCompose(failure -> {
                    Set<String> left = left(cause(failure), unasked, asked);
                    return left.isEmpty() ? CompletableFuture.failedFuture(failure) : ask(request, left, asked);
                });
    }

    private static Set<String> left(Throwable failure, Set<String> unasked, Set<String> asked) {
        Set<String> left = new LinkedHashSet<>();
        if (failure instanceof NotAnswered notAnswered) {
            String leader = notAnswered.leaderAddress();
            if (notAnswered.isFinal()) {
                return left;
            }
            if (leader != null && !asked.contains(leader)) {
                left.add(leader);
            }
        }
        left.addAll(unasked);
        return left;
    }

    private static String sentence(Throwable failure) {
        return "This member has not been admitted yet: " + cause(failure).getMessage() + ". It keeps retrying.";
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private synchronized void noteOnce(String sentence) {
        if (!sentence.equals(noted)) {
            noted = sentence;
            note.accept(sentence);
        }
    }
}
