package io.ratiskv.server.explorer;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.server.explorer.Network.Message;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.raft.workaround.RoleReset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The single steps of which {@link Episodes} are made. Each is recorded in the schedule. A step whose member is not
 * running, or that waits in vain, does nothing: earlier faults may still be active.
 *
 * <p>Thread: the round's.
 */
final class Steps {
    /** The longest wait within an episode, and the limit of a fault that its episode ends. */
    static final int WAIT_MILLIS_MAX = 4_000;

    private static final int VOTERS_MIN = 3;
    private static final int VOTERS_MAX = 5;

    private final Cluster cluster;
    private final Environment environment;

    Steps(Cluster cluster, Environment environment) {
        this.cluster = cluster;
        this.environment = environment;
    }

    void pause(long millis) throws InterruptedException {
        cluster.await(millis, () -> false);
    }

    boolean await(BooleanSupplier condition) throws InterruptedException {
        return cluster.await(WAIT_MILLIS_MAX, condition);
    }

    /** The leader; if none is elected in time, the first member. */
    String leader() throws InterruptedException {
        await(() -> cluster.leader().isPresent());
        return cluster.leader().map(Member::name).orElseGet(() -> names().get(0));
    }

    void awaitLeaderOtherThan(String name) throws InterruptedException {
        await(() ->
                cluster.leader().filter(leader -> !leader.name().equals(name)).isPresent());
    }

    /** A member that has won an election, whether or not it has committed anything. */
    Optional<String> elected() {
        return cluster.members().stream()
                .filter(member -> member.division().getInfo().isLeader())
                .map(Member::name)
                .findFirst();
    }

    List<String> names() {
        return cluster.members().stream().map(Member::name).toList();
    }

    String anyExcept(String excluded, Random random) {
        List<String> others =
                names().stream().filter(name -> !name.equals(excluded)).toList();
        double choice = random.nextDouble();
        return others.isEmpty() ? excluded : others.get((int) (choice * others.size()));
    }

    Fault network(String description, Predicate<Message> affected, Network.Effect effect, long millis) {
        note(description + ": " + effect, millis);
        return environment.network().disturb(affected, effect, millis);
    }

    Fault disk(String name, Set<Disks.File> files, Disks.Effect effect, long millis) {
        note("writes of " + name + " to " + files + ": " + effect, millis);
        return environment.disks().disturb(name, files::contains, effect, millis);
    }

    void stallThreads(Threads.Area area, long millis) {
        note("threads stall in " + area, millis);
        environment.threads().stall(area, millis);
    }

    Fault holdThread(String description, Predicate<Threads.LogCall> where, long millis) {
        note("hold " + description, millis);
        return environment.threads().hold(where, millis);
    }

    void end(String description, Fault fault) {
        environment.schedule().note("end " + description);
        fault.end();
    }

    void restart(List<String> names) throws InterruptedException {
        environment.schedule().note("restart " + names);
        cluster.restart(names);
    }

    void writeBurst(String name, int writes) {
        on(name, "propose " + writes + " writes", member -> {
            for (int i = 0; i < writes; i++) {
                cluster.write(member);
            }
        });
    }

    void snapshot(String name) throws InterruptedException {
        await(on(
                name,
                "take a snapshot",
                member -> member.ratis().snapshots().takeNow().get(WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)));
    }

    /** Moves a member to the next term, as its watchdog may. That deposes the leader. */
    void nextTerm(String name) {
        on(name, "move to the next term", member -> new RoleReset(member.division()).becomeFollowerInNextTerm());
    }

    /** Starts an election without a pre-vote, as fast failover does. */
    void campaign(String name) {
        on(name, "campaign at once", member -> {
            String leader = member.ratis().log().status().leaderId();
            member.ratis()
                    .handOver()
                    .standInPlaceOf(
                            leader != null ? leader : member.address().id().raftId());
        });
    }

    void transferLeadership(String from, String to) {
        cluster.member(to)
                .ifPresent(successor -> on(
                        from,
                        "transfer leadership to " + to,
                        member -> member.ratis()
                                .group()
                                .transferLeadership(successor.address().id(), Duration.ofSeconds(1))
                                .get(WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)));
    }

    /**
     * Has the leader add, remove or replace one voter.
     *
     * @param kept a voter that is not removed
     * @return whether the change has ended
     */
    BooleanSupplier changeMembers(String leader, String kept, Random random) {
        boolean adds = random.nextInt(3) > 0;
        boolean removes = !adds || random.nextBoolean();
        double choice = random.nextDouble();
        List<GroupMember> from = cluster.member(leader)
                .map(member -> member.ratis().group().configuration().members())
                .orElse(List.of());
        if (from.size() < VOTERS_MIN) {
            return () -> true;
        }
        List<GroupMember> to = new ArrayList<>(from);
        if (removes || from.size() == VOTERS_MAX) {
            List<GroupMember> removable =
                    from.stream().filter(voter -> !voter.name().equals(kept)).toList();
            to.remove(removable.get((int) (choice * removable.size())));
        }
        if (adds || to.size() < VOTERS_MIN) {
            to.add(cluster.startNewMember());
        }
        return changeMembers(leader, from, to);
    }

    BooleanSupplier changeMembers(String leader, List<GroupMember> from, List<GroupMember> to) {
        return on(
                leader,
                "change the voters to " + to.stream().map(GroupMember::name).toList(),
                member -> {
                    member.ratis().group().change(from, to).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                    environment.counts().add("membership changes completed");
                });
    }

    private interface MemberAction {
        void run(Member member) throws Exception;
    }

    private BooleanSupplier on(String name, String description, MemberAction action) {
        Optional<Future<?>> attempt = cluster.member(name)
                .map(member -> cluster.attempt(name + ": " + description, () -> action.run(member)));
        return () -> attempt.map(Future::isDone).orElse(true);
    }

    private void note(String fault, long millis) {
        environment.schedule().note(fault + ", for up to " + millis + " ms");
    }
}
