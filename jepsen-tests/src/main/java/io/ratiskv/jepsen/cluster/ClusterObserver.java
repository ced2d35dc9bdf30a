package io.ratiskv.jepsen.cluster;

import io.ratiskv.jepsen.checker.OneCluster;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.HashRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.StatusResponse.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Polls the role, term, state hash and known differences of all members twice a second and passes them to {@link OneCluster}.
 *
 * <p>Polls on its own thread. Thread-safe.
 */
public final class ClusterObserver implements AutoCloseable {
    private static final long EVERY_MILLIS = 500;
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);

    private final Supplier<List<Member>> members;
    private final OneCluster seen = new OneCluster();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread own = new Thread(task, "lookout");
        own.setDaemon(true);
        return own;
    });

    private ClusterObserver(Supplier<List<Member>> members) {
        this.members = members;
    }

    /** Starts polling. The list of members may change. */
    public static ClusterObserver over(Supplier<List<Member>> members) {
        ClusterObserver observer = new ClusterObserver(members);
        observer.thread.scheduleWithFixedDelay(observer::poll, 0, EVERY_MILLIS, TimeUnit.MILLISECONDS);
        return observer;
    }

    private void poll() {
        for (Member member : members.get()) {
            if (member.isUp() && !Thread.currentThread().isInterrupted()) {
                ask(member);
            }
        }
    }

    private void ask(Member member) {
        try (WireConnection connection = member.connect(ASK_TIMEOUT)) {
            StatusResponse before = connection.status();
            StatusResponse after = connection.status();
            // A member reads its term before its role, so the role belongs to that term only if the term is the same
            // afterwards.
            if (before.getRole() == Role.LEADER && before.getTerm() == after.getTerm()) {
                seen.led(member.id(), before.getTerm());
            }
            after.getDifferencesList().forEach(known -> seen.differed(member.id(), known.getDescription()));
            HashResponse hash = connection
                    .callOrThrow(Request.newBuilder().setHash(HashRequest.getDefaultInstance()))
                    .getHash();
            seen.applied(member.id(), hash.getAppliedIndex(), hash.getHash());
        } catch (IOException silent) {
            // The member is starting, stopping or installing a snapshot. The next poll tries again.
        }
    }

    /** Returns the verdict on the reports so far. */
    public Verdict verdict() {
        return seen.verdict();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
