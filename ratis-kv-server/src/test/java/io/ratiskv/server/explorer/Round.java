package io.ratiskv.server.explorer;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.server.explorer.Episodes.Episode;
import io.ratiskv.server.explorer.Invariants.Replica;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** One seed: runs a new cluster in one {@link Mode}, while the {@link Invariants} are checked. */
final class Round {
    static final String THREADS_FILE = "threads.txt";

    private static final int EPISODES = 6;
    private static final int PAUSE_MILLIS_MAX = 700;

    /** The voters have this long to apply the first write, and a multiple for each further one. */
    private static final int CATCH_UP_MILLIS = 1_000;

    private final Path directory;
    private final Random random;
    private final Environment environment;

    enum Mode {
        /** Runs a few {@link Episodes}, ends all faults, and waits for convergence. */
        SAFETY,
        /** See {@link Liveness}. */
        LIVENESS
    }

    Round(long seed, Path directory, Counts counts) {
        this.directory = directory;
        // Random's first values are similar for consecutive seeds.
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.environment = Environment.of(random, counts);
    }

    Schedule schedule() {
        return environment.schedule();
    }

    /** @throws Violation the first one; the directory then has the stacks of all threads */
    void run(Mode mode, RatisHooks hooks) throws IOException, InterruptedException {
        Settings settings = mode == Mode.SAFETY ? Settings.draw(random) : Settings.drawOfAnySize(random);
        schedule().note(settings.toString());
        hooks.attach(directory, environment);
        try (Cluster cluster = new Cluster(directory, settings, environment)) {
            try {
                if (mode == Mode.SAFETY) {
                    injectFaults(cluster);
                    converge(cluster);
                } else {
                    new Liveness(cluster, environment, random).run();
                }
            } catch (Violation e) {
                schedule().note(e.getMessage());
                cluster.members()
                        .forEach(member -> schedule()
                                .note("  " + member.name() + ": "
                                        + member.ratis().log().status() + ", "
                                        + Observer.configuration(member.division())));
                Files.writeString(directory.resolve(THREADS_FILE), stacks());
                throw e;
            }
        } finally {
            hooks.detach(directory);
        }
        environment.invariants().check();
    }

    private void injectFaults(Cluster cluster) throws InterruptedException {
        Steps steps = new Steps(cluster, environment);
        new Episodes(steps, new Random(random.nextLong())).open(cluster::startFounders);
        for (int i = 0; i < EPISODES; i++) {
            Episode episode = Episode.draw(random);
            schedule().note("-- " + episode);
            environment.counts().add("episodes: " + episode);
            new Episodes(steps, new Random(random.nextLong())).run(episode);
            steps.pause(random.nextInt(PAUSE_MILLIS_MAX));
        }
    }

    private void converge(Cluster cluster) throws InterruptedException {
        schedule().note("-- all faults end");
        environment.heal();
        cluster.writeContinuously(false);
        long start = System.nanoTime();
        for (long tries = 1; !writeReachesAllVoters(cluster, tries * CATCH_UP_MILLIS); tries++) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                environment.invariants().notConverged(replicas(cluster));
                environment.invariants().check();
            }
        }
    }

    /** Each try is a new write, since a follower that lags may need one; an idle server proposes entries for that, too. */
    private boolean writeReachesAllVoters(Cluster cluster, long millis) throws InterruptedException {
        cluster.await(millis, () -> cluster.leader().isPresent());
        Optional<Member> leader = cluster.leader();
        if (leader.isEmpty()) {
            return false;
        }
        String name = leader.get().name();
        CompletableFuture<?> write = cluster.write(leader.get());
        return cluster.await(millis, () -> {
            Map<String, Replica> replicas = replicas(cluster);
            if (!write.isDone() || write.isCompletedExceptionally() || !Invariants.converged(name, replicas)) {
                return false;
            }
            replicas.get(name)
                    .configuration()
                    .voters()
                    .forEach(voter -> cluster.member(voter)
                            .ifPresent(member -> member.observer().reportKeys()));
            return true;
        });
    }

    private static Map<String, Replica> replicas(Cluster cluster) {
        Map<String, Replica> replicas = new TreeMap<>();
        cluster.members()
                .forEach(member -> replicas.put(member.name(), member.observer().replica(member.division())));
        return replicas;
    }

    private static String stacks() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
                .map(Round::stack)
                .collect(Collectors.joining("\n\n"));
    }

    private static String stack(ThreadInfo thread) {
        return Arrays.stream(thread.getStackTrace())
                .map(frame -> "\n    at " + frame)
                .collect(Collectors.joining(
                        "",
                        thread.getThreadName() + ": " + thread.getThreadState() + ", lock held by "
                                + thread.getLockOwnerName(),
                        ""));
    }
}
