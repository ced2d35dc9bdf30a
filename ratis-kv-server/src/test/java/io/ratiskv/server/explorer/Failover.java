package io.ratiskv.server.explorer;

import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.failover.FailingLeader;
import io.ratiskv.server.failover.FollowerReports;
import io.ratiskv.server.raft.RatisMember;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Runs a member's {@link FailingLeader}, as a server does. Requests to other members' client ports are method calls,
 * which fail only if that member is down.
 *
 * <p>Thread: {@link #tick} on one at a time.
 */
final class Failover implements FailingLeader.Raft {
    static final int TICK_MILLIS = 5;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private final RatisMember member;
    private final FailingLeader leader;
    private long checkedNanos = System.nanoTime();

    Failover(RatisMember member, Cluster cluster, Executor executor) {
        this.member = member;
        FollowerReports reports = new FollowerReports(
                peer -> ask(cluster, peer, other -> other.log().status().appliedIndex()),
                peer -> ask(
                        cluster,
                        peer,
                        other -> new FailoverState(
                                other.log().status().term(), other.leadership().lastEntry(), true)));
        member.handOver().prefers(reports::keepsUp);
        leader = new FailingLeader(
                member.leadership(),
                this,
                reports,
                executor,
                Duration.ofMillis(Settings.ELECTION_MILLIS_MAX),
                System::nanoTime);
    }

    void tick() {
        member.tick();
        if (System.nanoTime() - checkedNanos >= CHECK_INTERVAL.toNanos()) {
            checkedNanos = System.nanoTime();
            leader.check();
        }
    }

    @Override
    public Duration diskDelay() {
        return member.diskDelay();
    }

    @Override
    public Duration storeTime() {
        return member.storeTime();
    }

    @Override
    public Set<Object> ownWork() {
        return member.ownWork(false);
    }

    @Override
    public Optional<String> refusal() {
        return Optional.empty(); // Without requested entries, the end of a refusal would go unnoticed.
    }

    @Override
    public void requestEntry() {
        // Writes go straight to the log here, so none is rejected on its way.
    }

    @Override
    public Set<String> membersWithSpace() {
        return Set.of();
    }

    @Override
    public Map<String, Long> silences() {
        return member.silences();
    }

    @Override
    public boolean resign(Set<String> successors) throws InterruptedException {
        return member.handOver().to(successors::contains);
    }

    @Override
    public void stepDown() throws InterruptedException {
        member.handOver().stepDown();
    }

    private static <T> CompletableFuture<T> ask(Cluster cluster, Peer peer, Function<RatisMember, T> question) {
        return cluster.member(MemberId.nameOf(peer.memberId()))
                .map(other -> CompletableFuture.completedFuture(other.ratis()).thenApply(question))
                .orElseGet(() -> CompletableFuture.failedFuture(new IOException(peer + " is down")));
    }
}
