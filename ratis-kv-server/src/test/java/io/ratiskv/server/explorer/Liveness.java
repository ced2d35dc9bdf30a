package io.ratiskv.server.explorer;

import io.ratiskv.server.explorer.Episodes.Episode;
import io.ratiskv.server.explorer.Invariants.Configuration;
import io.ratiskv.server.explorer.Network.Kind;
import io.ratiskv.server.membership.GroupMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * A round whose last faults never end. After a random fault, an absence and membership changes, of which the last is
 * usually interrupted, it heals a minimal majority of every configuration that may be in force. Each other member gets
 * a {@link PermanentFault}. Within {@link #BOUND}, a write must be acknowledged and applied by all healthy voters, and
 * no configuration may be joint.
 *
 * <p>Thread: the round's.
 */
final class Liveness {
    /** Most rounds need a few election timeouts; the rest is for a busy machine. */
    private static final Duration BOUND = Duration.ofSeconds(Long.getLong("explorer.bound", 30));

    private static final int VOTERS_MAX = 5;
    private static final int WRITE_MILLIS = 3_000;
    private static final List<Episode> EPISODES = List.of(
            Episode.PARTITION,
            Episode.UNRELIABLE_NETWORK,
            Episode.SLOW_DISK,
            Episode.RESTART,
            Episode.SNAPSHOT,
            Episode.ELECTION);

    private static final List<PermanentFault> HIDDEN_BY_HEARTBEATS =
            List.of(PermanentFault.HUNG_DISK, PermanentFault.DAMAGED_LOG);

    private final Cluster cluster;
    private final Environment environment;
    private final Steps steps;
    private final Random seeds;
    /** The voters of the last configuration that is known to be committed, and of all that were proposed since. */
    private final List<Set<String>> mayBeInForce = new ArrayList<>();
    /** The faults that hold a change at its stage until the majority is healed. */
    private final List<Fault> interruption = new ArrayList<>();

    private Random random;

    /** How far the leader gets with a change. */
    private enum Stage {
        BEGUN,
        JOINT_ENTRY,
        FINAL_ENTRY
    }

    private record Change(Member leader, List<GroupMember> from, List<GroupMember> to) {
        boolean hasReached(Stage stage) {
            Configuration now = Observer.configuration(leader.division());
            return switch (stage) {
                case BEGUN -> true;
                case JOINT_ENTRY -> now.voters().equals(names(to));
                case FINAL_ENTRY ->
                    now.voters().equals(names(to)) && now.previousVoters().isEmpty();
            };
        }
    }

    Liveness(Cluster cluster, Environment environment, Random seeds) {
        this.cluster = cluster;
        this.environment = environment;
        this.steps = new Steps(cluster, environment);
        this.seeds = seeds;
        this.random = seeds;
    }

    void run() throws IOException, InterruptedException {
        cluster.startFounders();
        mayBeInForce.add(Set.copyOf(steps.names()));
        requireService(mayBeInForce.get(0));

        begin("a fault that ends");
        new Episodes(steps, random).run(any(EPISODES));
        steps.pause(random.nextInt(Settings.ELECTION_MILLIS_MAX));
        environment.heal();

        for (int changes = seeds.nextInt(3); changes > 0; changes--) {
            begin("a change");
            loseFollower();
            change();
        }
        begin("the last faults");
        loseFollower();
        String leader = steps.leader();
        if (random.nextInt(4) > 0) {
            interruptChange();
        }

        begin("a majority is healed");
        Set<String> healthy = healMajority(leader);
        long start = System.nanoTime();
        requireService(healthy);
        long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds() + 1;
        environment.counts().add("majorities served within %2d s".formatted(seconds));

        // By then, the faulty members have started elections, and the removed ones have left.
        steps.pause(2 * Settings.ELECTION_MILLIS_MAX);
        requireService(healthy);
    }

    /** Each phase has its own random numbers, so that its timing does not change the choices of the next. */
    private void begin(String phase) {
        environment.schedule().note("-- " + phase);
        random = new Random(seeds.nextLong());
    }

    /** In half of the cases, a member that no majority needs misses what follows. */
    private void loseFollower() throws InterruptedException {
        String leader = steps.leader();
        String follower = steps.anyExcept(leader, random);
        if (random.nextBoolean() && isMajorityOfAll(without(steps.names(), follower))) {
            cluster.crash(List.of(follower));
            steps.writeBurst(leader, 30);
            steps.pause(200);
        }
    }

    private void change() throws InterruptedException {
        Change change = plan().orElse(null);
        if (change != null) {
            steps.await(start(change));
            if (change.hasReached(Stage.FINAL_ENTRY) && isSettled(change.leader())) {
                mayBeInForce.retainAll(List.of(names(change.to())));
            }
        }
    }

    /** From a stage on, the leader's disk hangs and its entries reach only some members. Then some members crash. */
    private void interruptChange() throws InterruptedException {
        Change change = plan().orElse(null);
        if (change == null) {
            return;
        }
        Stage stage = any(List.of(Stage.BEGUN, Stage.JOINT_ENTRY, Stage.JOINT_ENTRY, Stage.FINAL_ENTRY));
        List<String> missed = some(steps.names());
        interruption.add(steps.network(
                "from " + stage + " on, entries to " + missed,
                message -> message.kind() == Kind.ENTRIES && missed.contains(message.to()) && change.hasReached(stage),
                Network.Effect.REFUSED,
                PermanentFault.MILLIS));
        interruption.add(environment
                .disks()
                .disturb(
                        change.leader().name(),
                        file -> file == Disks.File.LOG && change.hasReached(stage),
                        Disks.Effect.HANGS,
                        PermanentFault.MILLIS));
        BooleanSupplier ended = start(change);
        steps.await(() -> change.hasReached(stage) || ended.getAsBoolean());
        if (change.hasReached(stage)) {
            environment.counts().add("changes interrupted at " + stage);
            environment
                    .counts()
                    .add("changes interrupted from " + change.from().size() + " to "
                            + change.to().size());
        }
        steps.pause(200);
        if (random.nextInt(4) > 0) {
            interruption.add(
                    steps.network("all messages", message -> true, Network.Effect.REFUSED, PermanentFault.MILLIS));
            cluster.crash(some(steps.names()));
            steps.pause(random.nextInt(3 * Settings.ELECTION_MILLIS_MAX));
        }
    }

    /** A random change that the membership service would accept: it keeps the leader and a running majority. */
    private Optional<Change> plan() throws InterruptedException {
        steps.await(() -> cluster.leader().filter(Liveness::isSettled).isPresent());
        return cluster.leader().filter(Liveness::isSettled).map(leader -> {
            List<GroupMember> from = leader.ratis().group().configuration().members();
            List<GroupMember> to = new ArrayList<>(from);
            boolean removes = from.size() == VOTERS_MAX || (from.size() > 1 && random.nextInt(3) > 0);
            if (removes) {
                String outgoing = any(without(names(from), leader.name()));
                to.removeIf(member -> member.name().equals(outgoing));
            }
            if (!removes || (from.size() > 2 && random.nextBoolean()) || !isMajority(steps.names(), names(to))) {
                to.add(cluster.startNewMember());
            }
            return new Change(leader, from, to);
        });
    }

    private BooleanSupplier start(Change change) {
        mayBeInForce.add(names(change.to()));
        return steps.changeMembers(change.leader().name(), change.from(), change.to());
    }

    /** Prefers a majority without the leader and with the members that are down, since these know least. */
    private Set<String> healMajority(String leader) throws IOException, InterruptedException {
        List<String> running = steps.names();
        Set<String> healthy = new TreeSet<>(running);
        mayBeInForce.forEach(healthy::addAll);
        List<String> order = new ArrayList<>(healthy);
        Collections.shuffle(order, random);
        if (random.nextInt(4) > 0) {
            order.sort(Comparator.comparingInt(name -> name.equals(leader) ? 0 : running.contains(name) ? 1 : 2));
        }
        for (String name : order) {
            if (isMajorityOfAll(without(healthy, name))) {
                healthy.remove(name);
                cluster.abandon(name);
                PermanentFault fault = any(
                        name.equals(leader) && random.nextInt(3) == 0
                                ? HIDDEN_BY_HEARTBEATS
                                : List.of(PermanentFault.values()));
                Optional<Member> member = cluster.member(name);
                if (member.isPresent()) {
                    fault.strike(member.get(), cluster, environment);
                }
            }
        }
        environment.schedule().note("healthy: " + healthy + " of " + mayBeInForce);
        healthy.forEach(cluster::revive);
        interruption.forEach(Fault::end);
        return healthy;
    }

    private void requireService(Set<String> healthy) throws InterruptedException {
        long deadline = System.nanoTime() + BOUND.toNanos();
        String lack = "no leader is ready";
        while (deadline - System.nanoTime() > 0) {
            steps.pause(10);
            Member leader = cluster.leader().orElse(null);
            if (leader == null) {
                lack = "no leader is ready";
                continue;
            }
            CompletableFuture<?> write = cluster.write(leader);
            cluster.await(
                    WRITE_MILLIS, () -> write.isDone() || !cluster.leader().equals(Optional.of(leader)));
            if (!write.isDone() || write.isCompletedExceptionally()) {
                lack = leader.name() + " acknowledges no write";
                continue;
            }
            long index = leader.observer().appliedIndex();
            if (cluster.await(
                    WRITE_MILLIS,
                    () -> isSettled(leader) && lagging(healthy, leader, index).isEmpty())) {
                return;
            }
            lack = isSettled(leader) ? lagging(healthy, leader, index) + " lag behind" : "the change does not end";
        }
        throw new Violation(
                Invariant.MAJORITY_SERVES, healthy + " have been healthy for " + BOUND.toSeconds() + " s, but " + lack);
    }

    private List<String> lagging(Set<String> healthy, Member leader, long index) {
        return Observer.configuration(leader.division()).voters().stream()
                .filter(healthy::contains)
                .filter(name -> cluster.member(name)
                        .filter(member -> member.ratis().log().status().appliedIndex() >= index)
                        .isEmpty())
                .toList();
    }

    private static boolean isSettled(Member member) {
        Configuration now = Observer.configuration(member.division());
        return now.previousVoters().isEmpty()
                && now.index() <= member.ratis().log().status().commitIndex();
    }

    private boolean isMajorityOfAll(Collection<String> members) {
        return mayBeInForce.stream().allMatch(voters -> isMajority(members, voters));
    }

    private static boolean isMajority(Collection<String> members, Set<String> voters) {
        return 2 * voters.stream().filter(members::contains).count() > voters.size();
    }

    private static Set<String> names(List<GroupMember> members) {
        return members.stream().map(GroupMember::name).collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> without(Collection<String> names, String excluded) {
        return names.stream().filter(name -> !name.equals(excluded)).toList();
    }

    private List<String> some(List<String> names) {
        return names.stream().filter(name -> random.nextBoolean()).toList();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
