package io.ratiskv.jepsen.nemesis;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipException;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.protocol.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Changes the cluster under load, as an operator does: moves leadership, or removes a member and adds it again. The
 * added member must have caught up when the change is reported as complete; to expose a premature report, it is paused
 * while it catches up. Runs alone, because a change needs all members to respond.
 *
 * <p>Evidence: the member that left and returned, or the new leader.
 */
final class MemberChanges implements Nemesis {
    private static final Duration TIMEOUT = LocalCluster.START_TIMEOUT;

    /** The number of entries that a member may still lack when it becomes a voter. */
    private static final long GAP = 100;

    /** A deposed leader learns of it within an election timeout. */
    private static final long DEPOSED_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String name;
    private final LocalCluster cluster;
    private final Change change;
    private @Nullable Member gone;
    private String seen = "";

    /** Starts one kind of change. */
    @FunctionalInterface
    private interface Change {
        String begin(MemberChanges self, KvClient operator, Random random);
    }

    private MemberChanges(String name, LocalCluster cluster, Change change) {
        this.name = name;
        this.cluster = cluster;
        this.change = change;
    }

    /** Transfers leadership to another member. */
    static MemberChanges moveLeader(LocalCluster cluster) {
        return new MemberChanges("move-leader", cluster, MemberChanges::move);
    }

    /** A member is removed, the leader half of the time, and added again at the end. */
    static MemberChanges removeMember(LocalCluster cluster) {
        return new MemberChanges("remove-member", cluster, MemberChanges::remove);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean alone() {
        return true;
    }

    @Override
    public Optional<String> unavailable() {
        return Processes.unlessThree(cluster);
    }

    @Override
    public String begin(Random random) {
        seen = "";
        Processes.reviveAll(cluster, TIMEOUT);
        try (KvClient operator = operator()) {
            return change.begin(this, operator, random);
        }
    }

    private String move(KvClient operator, Random random) {
        Member leader = cluster.awaitLeader(TIMEOUT);
        List<Member> others =
                cluster.members().stream().filter(m -> m != leader).toList();
        Member to = others.get(random.nextInt(others.size()));
        insist(to.id() + " to lead", () -> operator.admin().change(MembershipChange.moveLeader(to.id())));
        seen = "leadership went from " + leader.id() + " to " + to.id();
        return seen;
    }

    private String remove(KvClient operator, Random random) {
        Member leader = cluster.awaitLeader(TIMEOUT);
        Member leaving = random.nextBoolean()
                ? leader
                : Processes.some(cluster, 1, random).get(0);
        insist(leaving.id() + " to be removed", () -> operator.admin().change(MembershipChange.remove(leaving.id())));
        gone = leaving;
        leaving.process().awaitExit(TIMEOUT);
        seen = leaving.id() + " was removed";
        return seen + (leaving == leader ? ", which led" : "");
    }

    @Override
    public void end() {
        Member back = gone;
        if (back == null) {
            return;
        }
        gone = null;
        Processes.revive(back);
        try (KvClient operator = operator()) {
            long committed = commitIndex();
            addOnceItAnswers(operator, back);
            requireFilled(back, committed);
        }
        seen += " and added again";
        cluster.awaitServing(back, TIMEOUT);
    }

    private void addOnceItAnswers(KvClient operator, Member back) {
        MembershipChange add = MembershipChange.add(back.id(), back.raftEndpoint(), back.endpoint());
        AtomicBoolean wasPaused = new AtomicBoolean();
        insist(back.id() + " to be added", () -> {
            try {
                operator.admin().change(add, step -> pauseOnce(back, step, wasPaused));
                requireIn(back);
            } finally {
                Processes.revive(back);
            }
        });
    }

    /**
     * Retries a rejected change. In these runs every cause of a rejection is temporary, such as a starting process or
     * an election.
     */
    private static void insist(String what, Runnable change) {
        Poll.until(what, TIMEOUT, () -> {
            try {
                change.run();
                return Optional.of(true);
            } catch (MembershipException refused) {
                return Optional.empty();
            }
        });
    }

    /**
     * Pauses the member from the first progress report until the second, which leaves time for a premature report of
     * completion.
     */
    private static void pauseOnce(Member back, MembershipProgress step, AtomicBoolean wasPaused) {
        if (step.done()) {
            return;
        }
        if (back.process().isPaused()) {
            back.process().resume();
        } else if (wasPaused.compareAndSet(false, true)) {
            back.process().pause();
        }
    }

    /** A completed change means that the member is in the leader's configuration. */
    private void requireIn(Member added) {
        long until = System.nanoTime() + DEPOSED_NANOS;
        StatusResponse leads = ofLeader();
        while (leads.getMembersList().stream().noneMatch(m -> m.getId().equals(added.id()))) {
            if (System.nanoTime() - until > 0) {
                throw new GuaranteeViolationException("member " + added.id() + " was reported as added, and "
                        + leads.getMemberId() + ", the leader, does not list it");
            }
            LockSupport.parkNanos(LOOK_NANOS);
            leads = ofLeader();
        }
    }

    private StatusResponse ofLeader() {
        return Poll.until(
                "the leader to report the configuration",
                TIMEOUT,
                () -> cluster.leader().flatMap(Member::status));
    }

    /** A member may become a voter only when it has nearly all previously committed entries. */
    private static void requireFilled(Member added, long committed) {
        long end = Poll.until(added.id() + " to report where its log ends", TIMEOUT, () -> {
            OptionalLong logEnd = added.logEnd();
            return logEnd.isPresent() ? Optional.of(logEnd.getAsLong()) : Optional.empty();
        });
        if (end + GAP < committed) {
            throw new GuaranteeViolationException("member " + added.id() + " was reported as added, and had " + end
                    + " of " + committed + " entries");
        }
    }

    private long commitIndex() {
        return cluster.awaitLeader(TIMEOUT)
                .status()
                .map(StatusResponse::getCommitIndex)
                .orElse(0L);
    }

    private KvClient operator() {
        return Clients.open(cluster.endpoints(), "operator");
    }

    @Override
    public Optional<String> evidence() {
        return seen.isEmpty() ? Optional.empty() : Optional.of(seen);
    }
}
