package io.ratiskv.server.membership;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.server.consensus.MemberId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Detects that a restarting member has an outdated copy of its disk, by asking the other members how much it had
 * committed. An outdated copy lacks those entries, and perhaps also votes and acknowledgements on which the others
 * rely.
 *
 * <p>A majority must be able to start while a member is down, so the start does not wait for every response. A member
 * that has not responded is asked again until it does. Members remember nothing across their own restarts.
 *
 * <p>Thread: the blocking methods before Raft starts; then {@link #askAgain} on one thread.
 */
public final class StaleDiskCheck {
    /** The time to wait for a member that accepts the connection, but is busy or paused. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final AddressProbe others;
    private final MemberId self;
    private final Duration timeout;
    // By member name.
    private final Set<String> responded = ConcurrentHashMap.newKeySet();
    private final Set<String> asking = ConcurrentHashMap.newKeySet();

    public StaleDiskCheck(AddressProbe others, MemberId self, Duration timeout) {
        this.others = others;
        this.self = self;
        this.timeout = timeout;
        responded.add(self.name());
    }

    /**
     * Polls the other members. Blocks until each has responded or is unreachable, and at most for the timeout.
     *
     * @param endpoints client addresses of the others
     * @param logEnd the index of the last entry on the disk
     * @return a description of the conflict, if another member knows that this one committed more than the disk holds
     */
    public Optional<String> contradiction(Collection<String> endpoints, long logEnd) {
        List<IdentifyResponse> responses = poll(endpoints);
        responses.forEach(response -> responded.add(response.getMember().getId()));
        return responses.stream()
                .flatMap(response -> contradiction(response, logEnd).stream())
                .findFirst();
    }

    /** Whether the member of this name has told what it knows. */
    public boolean hasResponded(String name) {
        return responded.contains(name);
    }

    /**
     * Asks the members that have not responded yet. Never blocks.
     *
     * @param logEnd the current end of the log, which by now may have grown
     * @param outdated receives the description of a conflict, on a network thread
     */
    public void askAgain(List<GroupMember> members, LongSupplier logEnd, Consumer<String> outdated) {
        for (GroupMember member : members) {
            if (!responded.contains(member.name()) && asking.add(member.name())) {
                others.identify(member.clientAddress()).whenComplete((response, unreachable) -> {
                    if (response != null) {
                        responded.add(response.getMember().getId());
                        contradiction(response, logEnd.getAsLong()).ifPresent(outdated);
                    }
                    asking.remove(member.name());
                });
            }
        }
    }

    /**
     * Returns whether a majority of the cluster is running without this member, and can therefore admit it as a new
     * incarnation. Blocks like {@link #contradiction}.
     */
    public boolean othersAreMajority(Collection<String> endpoints) {
        List<IdentifyResponse> responses = poll(endpoints).stream()
                .filter(response -> response.getPhase() == IdentifyResponse.Phase.MEMBER)
                .toList();
        Set<MemberId> running = responses.stream()
                .map(response -> GroupMember.of(response.getMember()).id())
                .filter(id -> !id.name().equals(self.name()))
                .collect(Collectors.toSet());
        return responses.stream().anyMatch(response -> {
            long present = response.getMembersList().stream()
                    .filter(member -> running.contains(GroupMember.of(member).id()))
                    .count();
            return 2 * present > response.getMembersCount();
        });
    }

    private List<IdentifyResponse> poll(Collection<String> endpoints) {
        List<CompletableFuture<IdentifyResponse>> asked =
                endpoints.stream().map(others::identify).toList();
        // Completes with the responses received by then; a failure counts as no response.
        CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .handle((ok, silent) -> true)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        return asked.stream()
                .filter(response -> response.isDone() && !response.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList();
    }

    private Optional<String> contradiction(IdentifyResponse response, long logEnd) {
        return response.getKnownList().stream()
                .filter(known -> known.getRaftId().equals(self.raftId()) && known.getCommitIndex() > logEnd)
                .map(known -> "its log ends at entry " + logEnd + ", and "
                        + response.getMember().getId() + " knows it to have had entry " + known.getCommitIndex())
                .findFirst();
    }
}
