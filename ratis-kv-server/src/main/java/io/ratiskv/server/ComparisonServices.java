package io.ratiskv.server;

import io.ratiskv.protocol.ComparisonRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.compare.ComparedMember;
import io.ratiskv.server.compare.MemberComparison;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.monitoring.ComparisonMonitoring;
import io.ratiskv.server.peer.MemberConnections;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.runtime.PeriodicTask;
import io.ratiskv.server.runtime.Threads;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Connects the continuous comparison to the member, and starts its threads. */
final class ComparisonServices {
    private ComparisonServices() {}

    static MemberComparison start(CoreServices on) {
        ExecutorService rowReader = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                Threads.named("compare-rows"),
                new ThreadPoolExecutor.DiscardOldestPolicy());
        on.stops().push(rowReader::shutdownNow);
        Live live = new Live(on.member(), on.preGroup().peers(), on.executor("compare-hand-over"));
        MemberComparison comparison = new MemberComparison(on.config().compare(), live, rowReader, System::nanoTime);
        on.member().withholdsSnapshotsIf(comparison::objectionToSnapshot);
        ComparisonMonitoring.connect(on.preGroup().monitoring().metrics().compare, comparison);

        ScheduledExecutorService rounds = Executors.newSingleThreadScheduledExecutor(Threads.named("compare"));
        on.stops().push(rounds::shutdownNow);
        PeriodicTask.every(
                rounds, MemberComparison.ROUND_INTERVAL.toMillis(), "compare the members", comparison::round);
        return comparison;
    }

    private record Live(RatisMember member, MemberConnections peers, Executor handOvers) implements ComparedMember {
        @Override
        public Leadership leadership() {
            return member.leadership();
        }

        @Override
        public ReplicatedState state() {
            return member.state().get();
        }

        @Override
        public long termInLog(long index) {
            return member.termInLog(index);
        }

        @Override
        public CompletableFuture<HashResponse> ask(Peer peer, ComparisonRequest request) {
            return peers.compare(peer, request);
        }

        @Override
        public CompletableFuture<Long> termOf(Peer peer) {
            return peers.termOf(peer);
        }

        @Override
        public CompletableFuture<Void> transferLeadership(String to) {
            return CompletableFuture.runAsync(() -> resign(to), handOvers);
        }

        /** An ordinary transfer is refused while a new member waits for the snapshot that this leader withholds. */
        private void resign(String to) {
            try {
                if (!member.handOver().resign(Set.of(to), KvServer.HAND_OVER)) {
                    throw new IllegalStateException("it does not respond, or lacks entries");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // The member is stopping.
            }
        }
    }
}
