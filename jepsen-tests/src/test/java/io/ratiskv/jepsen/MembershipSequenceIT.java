package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipException;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.Welcome;
import io.ratiskv.testing.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Adds, removes, replaces, wipes and restarts members in a random order, while old and new clients write. Every member
 * always starts with its original settings, and a majority always keeps its disks. After each step the cluster must
 * become complete without an operator, every client must write again, and no acknowledged write may be missing.
 *
 * <p>{@code -Dmembership.seed} repeats a sequence, and {@code -Dmembership.steps} sets its length.
 */
class MembershipSequenceIT {
    private static final int LONG_STEPS = Integer.getInteger("membership.steps", 15);
    private static final int MEMBERS_MAX = 5;

    /** The first client runs throughout; of the others, the oldest is closed. */
    private static final int CLIENTS_MAX = 3;

    private static final String PREFIX = "sequence/";
    private static final Pattern KEY = Pattern.compile(PREFIX + "\\d{8}");

    private enum Step {
        ADD,
        REMOVE,
        REPLACE,
        WIPE,
        RESTART,
        WIPE_ISOLATED_FOUNDER
    }

    @Test
    @Tag("soak")
    @Timeout(3_600)
    void a_cluster_that_has_grown_from_one_member_survives_a_long_sequence() throws IOException {
        run(1, Long.getLong("membership.seed", TestSeed.get()), LONG_STEPS);
    }

    @Test
    @Tag("soak")
    @Timeout(3_600)
    void a_cluster_that_three_members_have_founded_survives_a_long_sequence() throws IOException {
        run(3, Long.getLong("membership.seed", TestSeed.get()), LONG_STEPS);
    }

    private static void run(int founders, long seed, int steps) throws IOException {
        System.out.println("Founders: " + founders + ". Repeat with -Dmembership.seed=" + seed);
        // Each step starts at most one new member.
        try (LocalCluster cluster = LocalCluster.prepare(Scenario.specForElections("membership-sequence-" + founders)
                        .members(3 + steps)
                        .founders(founders));
                Sequence sequence = new Sequence(cluster, founders, new Random(seed))) {
            sequence.begin();
            if (founders == 1) {
                for (Step step : List.of(Step.ADD, Step.ADD, Step.WIPE_ISOLATED_FOUNDER)) {
                    sequence.take(step);
                }
            }
            for (int i = 0; i < steps; i++) {
                sequence.take(sequence.randomStep());
            }
        }
    }

    /** The members and clients of one run. */
    private static final class Sequence implements AutoCloseable {
        private final LocalCluster cluster;
        private final int founders;
        private final Random random;
        /** By name, which differs from {@link Member#id} for a replacement. */
        private final Map<String, Member> current = new TreeMap<>();

        private final List<Writer> writers = new ArrayList<>();
        private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(CLIENTS_MAX + 1);
        private final AtomicInteger keys = new AtomicInteger();
        private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        /** The keys that an isolated founder has accepted, and has kept when it yielded. */
        private final Set<String> setAside = new HashSet<>();

        private int used;
        private String history = "";

        Sequence(LocalCluster cluster, int founders, Random random) {
            this.cluster = cluster;
            this.founders = founders;
            this.random = random;
        }

        void begin() {
            for (Member founder : cluster.members().subList(0, founders)) {
                founder.start();
                current.put(founder.id(), founder);
            }
            used = founders;
            cluster.awaitServing(TIMEOUT);
            history = status(cluster.member("n1")).getHistory().getId();
            writers.add(new Writer(
                    current.values().stream().map(Member::endpoint).collect(Collectors.joining(",")), "first"));
            check();
        }

        Step randomStep() {
            List<Step> possible =
                    Stream.of(Step.values()).filter(this::isPossible).toList();
            return possible.get(random.nextInt(possible.size()));
        }

        private boolean isPossible(Step step) {
            return switch (step) {
                case ADD -> current.size() < MEMBERS_MAX;
                case REMOVE -> current.size() > 1;
                case REPLACE, WIPE -> canLoseOne();
                case RESTART -> true;
                case WIPE_ISOLATED_FOUNDER ->
                    founders == 1 && canLoseOne() && current.containsValue(cluster.member("n1"));
            };
        }

        private boolean canLoseOne() {
            return current.size() >= 3;
        }

        void take(Step step) throws IOException {
            List<String> names = new ArrayList<>(current.keySet());
            Collections.shuffle(names, random);
            System.out.println(Instant.now() + " " + step + ", with the members in the order " + names);
            List<Member> members = names.stream().map(current::get).toList();
            switch (step) {
                case ADD -> add();
                case REMOVE -> remove(names.get(0), members.get(0));
                case REPLACE -> replace(names.get(0), members.get(0));
                case WIPE -> wipe(members);
                case RESTART -> restart(members.subList(0, 1 + random.nextInt(members.size())));
                case WIPE_ISOLATED_FOUNDER -> wipeIsolatedFounder();
            }
            check();
        }

        private void add() {
            String name = "n" + (used + 1);
            Member added = startNew(name);
            change(MembershipIT.adding(added));
            current.put(name, added);
        }

        private void remove(String name, Member member) {
            if (canLoseOne() && random.nextBoolean()) {
                member.kill();
            }
            change(MembershipChange.remove(name));
            member.kill();
            current.remove(name);
        }

        private void replace(String name, Member member) {
            member.kill();
            Member replacement = startNew(name);
            change(MembershipChange.replace(name, replacement.raftEndpoint(), replacement.endpoint()));
            current.put(name, replacement);
        }

        /** Wipes a minority. Sometimes another member crashes while they are being readmitted. */
        private void wipe(List<Member> members) {
            List<Member> wiped = members.subList(0, 1 + random.nextInt((members.size() - 1) / 2));
            wiped.forEach(Member::killAndWipe);
            wiped.forEach(Member::start);
            if (random.nextBoolean()) {
                wiped.forEach(member -> Poll.until(member.id() + " to listen", TIMEOUT, member::greeting));
                restart(List.of(members.get(members.size() - 1)));
            }
        }

        private void restart(List<Member> members) {
            members.forEach(Member::kill);
            members.forEach(Member::start);
        }

        /** The founder starts a second cluster, because the others are paused or down. */
        private void wipeIsolatedFounder() throws IOException {
            Member founder = cluster.member("n1");
            List<Member> others =
                    current.values().stream().filter(m -> m != founder).toList();
            boolean paused = random.nextBoolean();
            founder.killAndWipe();
            others.forEach(paused ? member -> member.process().pause() : Member::kill);
            founder.start();
            cluster.awaitServing(founder, TIMEOUT);
            String key = nextKey();
            try (KvClient client = Clients.open(founder.endpoint(), "isolated")) {
                client.put(key, "");
            }

            others.forEach(paused ? member -> member.process().resume() : Member::start);
            awaitComplete();
            await("the founder to report the writes that it has kept")
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(status(founder).getAlarmsList())
                            .anyMatch(alarm -> alarm.contains("only copy of acknowledged writes")));
            setAside.addAll(keysIn(founder.dataDirectory().resolve("earlier")));
            assertThat(setAside).contains(key);
        }

        /** Starts a member with only the settings that the manual lists for a new one. */
        private Member startNew(String name) {
            Member member = cluster.members().get(used++);
            ServerCommand command = member.command();
            List<String> arguments = command.arguments().stream()
                    .filter(argument -> !argument.startsWith("--cluster.peers="))
                    .toList();
            member.startNextAs(
                            new ServerCommand(command.mainClass(), command.jvmFlags(), arguments, command.classPath()))
                    .set("member.id", name)
                    .start();
            Poll.until(name + " to listen", TIMEOUT, member::status);
            return member;
        }

        /** Repeats a refused change: on a busy machine, a running member can miss the leader's timeout. */
        private void change(MembershipChange change) {
            await(change.toString())
                    .pollInSameThread()
                    .ignoreExceptionsMatching(failure -> failure instanceof MembershipException refused
                            && (refused.reason() == MembershipException.Reason.UNREACHABLE
                                    || refused.reason() == MembershipException.Reason.QUORUM))
                    .until(() -> writers.get(0).client.admin().change(change), changed -> true);
        }

        private void check() {
            awaitComplete();
            List<Member> members = List.copyOf(current.values());
            Member contact = members.get(random.nextInt(members.size()));
            if (writers.size() == CLIENTS_MAX) {
                writers.remove(1).close();
            }
            writers.add(new Writer(contact.endpoint(), "through-" + contact.id()));
            writers.forEach(Writer::awaitProgress);
            for (Writer writer : writers) {
                Set<String> missing = new HashSet<>(acknowledged);
                missing.removeAll(setAside);
                writer.client.scan(Range.prefix(PREFIX)).map(KeyValue::keyText).forEach(missing::remove);
                assertThat(missing)
                        .as("acknowledged writes that client %s does not find", writer.name)
                        .isEmpty();
            }
        }

        /** Waits until every member serves the original history, and lists exactly the running incarnations. */
        private void awaitComplete() {
            await("the cluster to be complete")
                    .pollInterval(Duration.ofMillis(250))
                    .failFast(() -> assertThat(current.values())
                            .as("the processes of the members")
                            .allMatch(Member::isUp))
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        Map<String, String> running = current.values().stream()
                                .map(member -> member.greeting().orElseThrow())
                                .collect(Collectors.toMap(Welcome::getMemberId, Welcome::getIncarnation));
                        current.forEach((name, member) -> {
                            assertThat(MembershipIT.incarnations(member))
                                    .as(name)
                                    .isEqualTo(running);
                            assertThat(status(member).getHistory().getId())
                                    .as(name)
                                    .isEqualTo(history);
                        });
                    });
            current.values().forEach(member -> cluster.awaitServing(member, TIMEOUT));
        }

        private String nextKey() {
            return PREFIX + (10_000_000 + keys.incrementAndGet());
        }

        @Override
        public void close() {
            writers.forEach(Writer::close);
            threads.shutdownNow();
        }

        /** A client that writes a new key ten times a second. */
        private final class Writer {
            private final String name;
            private final KvClient client;
            private final ScheduledFuture<?> task;
            private final AtomicInteger written = new AtomicInteger();
            private volatile String lastFailure = "none";

            Writer(String endpoints, String name) {
                this.name = name;
                this.client = Clients.open(endpoints, name);
                this.task = threads.scheduleWithFixedDelay(this::write, 0, 100, TimeUnit.MILLISECONDS);
            }

            private void write() {
                String key = nextKey();
                try {
                    client.put(key, "");
                    acknowledged.add(key);
                    written.incrementAndGet();
                } catch (KvException e) {
                    lastFailure = e.toString();
                }
            }

            /** Waits for two writes, because the first may have begun before this call. */
            void awaitProgress() {
                int target = written.get() + 2;
                await().untilAsserted(() -> {
                    if (task.isDone()) {
                        task.get(); // Throws what has ended it.
                    }
                    assertThat(written.get())
                            .as("the writes of client %s, whose last failure was: %s", name, lastFailure)
                            .isGreaterThanOrEqualTo(target);
                });
            }

            void close() {
                task.cancel(false);
                client.close(Duration.ofSeconds(1));
            }
        }
    }

    private static StatusResponse status(Member member) {
        return Poll.until(member.id() + " to respond", TIMEOUT, member::status);
    }

    /** Finds the keys in the files of a stopped store, whose Raft log is not compressed. */
    private static Set<String> keysIn(Path directory) throws IOException {
        Set<String> found = new HashSet<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                KEY.matcher(Files.readString(file, ISO_8859_1)).results().forEach(key -> found.add(key.group()));
            }
        }
        return found;
    }
}
