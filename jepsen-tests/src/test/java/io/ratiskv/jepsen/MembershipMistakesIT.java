package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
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
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.TestSeed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Changes the members as an operator who makes mistakes, while a client writes and every member has a snapshot. After
 * the mistakes of a step, the correct command must succeed without a restart, every member must be electable, and no
 * acknowledged write may be missing. Each command has its own client, like a run of kvctl.
 *
 * <p>{@code -Dtests.seed} repeats a sequence, and {@code -Dmembership.steps} sets the length of the long one.
 */
class MembershipMistakesIT {
    private static final int LONG_STEPS = Integer.getInteger("membership.steps", 20);
    private static final int MEMBERS_MIN = 3;
    private static final int MEMBERS_MAX = 5;
    private static final int MISTAKES_MAX = 2;
    private static final String PREFIX = "mistakes/";

    private enum Step {
        ADD,
        MOVE_LEADER,
        REMOVE,
        REPLACE
    }

    /** What precedes the correct {@code add} or {@code replace}. */
    private enum Mistake {
        WRONG_RAFT_ADDRESS_INTERRUPTED,
        WRONG_RAFT_ADDRESS_LEFT_RUNNING,
        WRONG_RAFT_ADDRESS_CANCELLED,
        WRONG_CLIENT_ADDRESS,
        // The others are too slow for CI.
        WRONG_RAFT_ADDRESS_AWAITED,
        PROCESS_MOVED,
        PROCESS_WIPED
    }

    @Test
    void each_command_succeeds_after_a_mistake() throws Exception {
        try (Run run = new Run("membership-mistakes", Step.values().length, false)) {
            run.begin();
            for (Step step : Step.values()) {
                run.take(step);
            }
            run.electEveryMember();
        }
    }

    @Test
    @Tag("soak")
    @Timeout(3_600)
    void the_correct_command_succeeds_throughout_a_long_sequence_of_mistakes() throws Exception {
        try (Run run = new Run("membership-mistakes-long", LONG_STEPS, true)) {
            run.begin();
            for (int i = 0; i < LONG_STEPS; i++) {
                run.take(run.randomStep());
                run.electEveryMember();
            }
        }
    }

    /** A member's name and disk, and the process that provides its addresses. */
    private record Node(String name, Path disk, Member process) {
        MembershipChange joining(boolean replaces, String raftAddress, String clientAddress) {
            return replaces
                    ? MembershipChange.replace(name, raftAddress, clientAddress)
                    : MembershipChange.add(name, raftAddress, clientAddress);
        }

        MembershipChange joining(boolean replaces) {
            return joining(replaces, process.raftEndpoint(), process.endpoint());
        }
    }

    /** A command that has been started. Closing it interrupts it. */
    private static final class Command implements AutoCloseable {
        private final KvClient client;
        private final CompletableFuture<Void> begun = new CompletableFuture<>();
        private final CompletableFuture<Boolean> end;

        Command(KvClient client, MembershipChange change) {
            this.client = client;
            this.end = client.async().admin().change(change, progress -> begun.complete(null));
        }

        void awaitBegunOrEnded() {
            await().until(() -> begun.isDone() || end.isDone());
        }

        MembershipException awaitRefusal() {
            await().until(end::isDone);
            Throwable failure = end.handle((changed, thrown) -> thrown).join();
            Throwable cause = failure == null || failure instanceof KvException ? failure : failure.getCause();
            assertThat(cause).as("the failure of a wrong command").isInstanceOf(MembershipException.class);
            System.out.println("    refused: " + cause);
            return (MembershipException) Objects.requireNonNull(cause);
        }

        @Override
        public void close() {
            end.cancel(false);
            client.close(Duration.ZERO);
        }
    }

    private static final class Run implements AutoCloseable {
        private final boolean isLong;
        private final Random random = new Random(TestSeed.get());
        private final LocalCluster cluster;
        private final Deque<Member> unused;
        /** Accepts connections, and never responds. */
        private final ServerSocket mute = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

        private final Map<String, Node> members = new TreeMap<>();
        /** Removed while they were down, so their disks still have their identities. */
        private final Deque<Node> former = new ArrayDeque<>();

        private final List<Command> leftRunning = new ArrayList<>();
        private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        private final AtomicInteger keys = new AtomicInteger();
        private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        private @Nullable KvClient application;
        private @Nullable ScheduledFuture<?> writes;
        private @Nullable Node down;

        Run(String name, int steps, boolean isLong) throws IOException {
            System.out.println("Repeat with -Dtests.seed=" + TestSeed.get());
            this.isLong = isLong;
            this.cluster = LocalCluster.prepare(Scenario.spec(name)
                    .members(MEMBERS_MIN + steps * (1 + MISTAKES_MAX))
                    .founders(MEMBERS_MIN));
            this.unused = new ArrayDeque<>(cluster.members());
        }

        void begin() throws IOException {
            for (int i = 0; i < MEMBERS_MIN; i++) {
                Member founder = unused.remove();
                founder.start();
                members.put(founder.id(), new Node(founder.id(), founder.dataDirectory(), founder));
            }
            cluster.awaitServing(TIMEOUT);
            KvClient client = Clients.open(endpoints(), "application");
            application = client;
            writes = writer.scheduleWithFixedDelay(() -> write(client), 0, 20, TimeUnit.MILLISECONDS);
            check();
        }

        private void write(KvClient client) {
            String key = PREFIX + keys.incrementAndGet();
            try {
                client.put(key, "");
                acknowledged.add(key);
            } catch (KvException e) {
                System.out.println("    " + key + " was not acknowledged: " + e);
            }
        }

        Step randomStep() {
            return pick(Stream.of(Step.values())
                    .filter(step -> step != Step.ADD || members.size() < MEMBERS_MAX)
                    .filter(step -> step != Step.REMOVE || members.size() > MEMBERS_MIN)
                    .toList());
        }

        void take(Step step) throws Exception {
            Node subject = pick(List.copyOf(members.values()));
            log(step + (step == Step.ADD ? "" : " " + subject.name()) + " among " + members.keySet());
            boolean othersSuffice = step != Step.REPLACE || members.size() == MEMBERS_MAX;
            if (othersSuffice && random.nextInt(isLong ? 2 : 4) == 0) {
                Node bystander = pick(members.values().stream()
                        .filter(node -> !node.equals(subject))
                        .toList());
                stop(bystander);
                down = bystander;
            }
            switch (step) {
                case ADD -> join(newcomer(), false);
                case MOVE_LEADER -> moveLeader(subject);
                case REMOVE -> remove(subject);
                case REPLACE -> {
                    stop(subject);
                    join(start(subject.name(), null), true);
                }
            }
            for (Command wrong : leftRunning) {
                try (wrong) {
                    assertThat(wrong.awaitRefusal()).isNotNull();
                }
            }
            leftRunning.clear();
            if (down != null) {
                down.process().start();
                down = null;
            }
            check();
        }

        private Node newcomer() {
            if (former.isEmpty()) {
                return start(unused.element().id(), null);
            }
            Node returning = former.remove();
            log("  " + returning.name() + " returns with its disk at other addresses");
            return start(returning.name(), returning.disk());
        }

        private void join(Node first, boolean replaces) throws IOException {
            Node node = first;
            // The short sequence must have the mistake that once blocked all changes.
            List<Mistake> possible = List.of(Mistake.values()).subList(0, isLong ? Mistake.values().length : 3);
            for (int i = isLong ? random.nextInt(MISTAKES_MAX + 1) : 1; i > 0; i--) {
                node = make(pick(possible), node, replaces);
            }
            succeed(node.joining(replaces), node);
            members.put(node.name(), node);
        }

        /** Returns the new member as it runs afterwards. */
        private Node make(Mistake mistake, Node node, boolean replaces) throws IOException {
            String nowhere = "127.0.0.1:" + (random.nextBoolean() ? FreePorts.free() : mute.getLocalPort());
            log("  " + mistake + " for " + node.name());
            MembershipChange wrong =
                    node.joining(replaces, nowhere, node.process().endpoint());
            switch (mistake) {
                case WRONG_RAFT_ADDRESS_INTERRUPTED -> begin(wrong, node).close();
                case WRONG_RAFT_ADDRESS_LEFT_RUNNING -> leftRunning.add(begin(wrong, node));
                case WRONG_RAFT_ADDRESS_CANCELLED -> {
                    if (replaces) {
                        // The removal would also remove the member that is being replaced.
                        return make(Mistake.WRONG_RAFT_ADDRESS_LEFT_RUNNING, node, true);
                    }
                    try (Command cancelled = begin(wrong, node)) {
                        succeed(MembershipChange.remove(node.name()), null);
                        assertThat(cancelled.awaitRefusal()).isNotNull();
                    }
                }
                case WRONG_CLIENT_ADDRESS ->
                    refuse(node.joining(replaces, node.process().raftEndpoint(), nowhere));
                case WRONG_RAFT_ADDRESS_AWAITED -> {
                    try (Command failing = begin(wrong, node)) {
                        await("an alarm")
                                .until(() -> statuses()
                                        .flatMap(status -> status.getAlarmsList().stream())
                                        .anyMatch(alarm ->
                                                alarm.contains("no progress") && alarm.contains("Raft address")));
                        assertThat(failing.awaitRefusal()).hasMessageContaining("Raft address");
                    }
                }
                case PROCESS_MOVED -> {
                    begin(wrong, node).close();
                    node.process().kill();
                    return start(node.name(), node.disk());
                }
                case PROCESS_WIPED -> {
                    begin(wrong, node).close();
                    node.process().kill();
                    return start(node.name(), null);
                }
            }
            return node;
        }

        private void remove(Node node) {
            boolean whileDown = down == null && random.nextBoolean();
            if (whileDown) {
                stop(node);
                former.add(node);
            }
            succeed(MembershipChange.remove(node.name()), null);
            members.remove(node.name());
            node.process().kill();
        }

        private void moveLeader(Node target) {
            refuse(MembershipChange.moveLeader(down == null ? "n0" : down.name()));
            succeed(MembershipChange.moveLeader(target.name()), null);
        }

        void electEveryMember() {
            for (Node node : members.values()) {
                run(MembershipChange.moveLeader(node.name()), null);
            }
            check();
        }

        /** Runs the correct command, which an interrupted or a concurrent copy may precede. */
        private void succeed(MembershipChange change, @Nullable Node newcomer) {
            int copy = random.nextInt(3);
            log("  "
                    + List.of("once", "after an interruption", "twice at a time")
                            .get(copy) + ": " + change);
            if (copy == 0) {
                run(change, newcomer);
                return;
            }
            try (Command earlier = new Command(operator(), change)) {
                earlier.awaitBegunOrEnded();
                if (copy == 1) {
                    earlier.close();
                }
                run(change, newcomer);
            }
        }

        /** Repeats the command only after the failures that a busy machine causes. */
        private void run(MembershipChange change, @Nullable Node newcomer) {
            await(change.toString()).pollInSameThread().pollDelay(Duration.ZERO).until(() -> {
                long term = term();
                boolean wasRemoved = newcomer != null && restartIfRemoved(newcomer);
                try (Command command = new Command(operator(), change)) {
                    while (!command.end.isDone()) {
                        wasRemoved |= newcomer != null && restartIfRemoved(newcomer);
                        command.end
                                .copy()
                                .exceptionally(failure -> false)
                                .completeOnTimeout(false, 100, TimeUnit.MILLISECONDS)
                                .join();
                    }
                    if (!command.end.isCompletedExceptionally()) {
                        return true;
                    }
                    MembershipException refused = command.awaitRefusal();
                    // A wrong command that is still waiting for its turn can supersede a slow one.
                    boolean superseded =
                            !leftRunning.isEmpty() && refused.toString().contains("another command");
                    boolean mayFail = newcomer == null || wasRemoved || superseded || term() != term;
                    if (isLate(refused) || (mayFail && refused.reason() == MembershipException.Reason.FAILED)) {
                        return false;
                    }
                    throw refused;
                }
            });
        }

        /** A running member has missed the leader's timeout. */
        private static boolean isLate(MembershipException refused) {
            return refused.reason() == MembershipException.Reason.UNREACHABLE
                    || refused.reason() == MembershipException.Reason.QUORUM;
        }

        /** As the manual says, a member that was down during its removal may exit once when it learns of it. */
        private boolean restartIfRemoved(Node node) {
            if (node.process().process().isAlive()) {
                return false;
            }
            assertThat(node.process().process().awaitExit(TIMEOUT))
                    .as("the exit code of %s", node.name())
                    .hasValue(0);
            log("  " + node.name() + " has learned of its removal");
            node.process().start();
            return true;
        }

        /** Starts a command, and returns once the leader has reported progress. */
        private Command begin(MembershipChange change, Node newcomer) {
            while (true) {
                restartIfRemoved(newcomer);
                Command command = new Command(operator(), change);
                command.awaitBegunOrEnded();
                if (command.begun.isDone()) {
                    return command;
                }
                try (command) {
                    MembershipException refused = command.awaitRefusal();
                    if (!isLate(refused)) {
                        throw refused;
                    }
                }
            }
        }

        private void refuse(MembershipChange change) {
            try (Command command = new Command(operator(), change)) {
                assertThat(command.awaitRefusal().reason())
                        .isIn(MembershipException.Reason.UNREACHABLE, MembershipException.Reason.NOT_A_MEMBER);
            }
        }

        /** @param disk null for an empty one */
        private Node start(String name, @Nullable Path disk) {
            Member process = unused.remove();
            Node node = new Node(name, disk == null ? process.dataDirectory() : disk, process);
            process.set("member.id", name)
                    .set("member.data-directory", node.disk().toString());
            // With its own name in that list, it would ask to be readmitted at the former addresses.
            process.startNextAs(new ServerCommand(
                    process.command().mainClass(),
                    process.command().jvmFlags(),
                    process.command().arguments().stream()
                            .filter(argument -> !argument.startsWith("--cluster.peers="))
                            .toList(),
                    process.command().classPath()));
            process.start();
            Poll.until(name + " to listen", TIMEOUT, () -> {
                restartIfRemoved(node);
                return process.status();
            });
            return node;
        }

        /** Kills the member, or stops it in an orderly way, which must log no error. */
        private void stop(Node node) {
            boolean orderly = random.nextBoolean();
            log("  " + node.name() + (orderly ? " is stopped" : " is killed"));
            if (orderly) {
                int logged = node.process().process().log().length();
                node.process().process().terminate();
                assertThat(node.process().process().awaitExit(TIMEOUT)).isPresent();
                assertThat(node.process().process().log().substring(logged)).doesNotContain(" ERROR ");
            }
            node.process().kill();
        }

        private void check() {
            await("every member to know the configuration")
                    .failFast(() -> assertThat(members.values())
                            .allMatch(node -> node.process().isUp()))
                    .untilAsserted(() -> assertThat(statuses())
                            .hasSameSizeAs(members.values())
                            .allSatisfy(status -> assertThat(status.getMembersList())
                                    .map(member -> member.getId() + "=" + member.getRaftAddress() + "/"
                                            + member.getClientAddress())
                                    .containsExactlyElementsOf(members.values().stream()
                                            .map(node -> node.name() + "="
                                                    + node.process().raftEndpoint() + "/"
                                                    + node.process().endpoint())
                                            .toList())));
            int written = acknowledged.size();
            await("the application to write")
                    .failFast(() -> writes != null && writes.isDone())
                    .until(() -> acknowledged.size() > written + 1);
            for (Node node : members.values()) {
                cluster.awaitServing(node.process(), TIMEOUT);
                await("a snapshot of " + node.name())
                        .pollDelay(Duration.ZERO)
                        .ignoreExceptions()
                        .until(() -> node.process().takeSnapshot(TIMEOUT) > 0);
            }
            Set<String> missing = new HashSet<>(acknowledged);
            try (KvClient reader = operator()) {
                reader.scan(Range.prefix(PREFIX)).map(KeyValue::keyText).forEach(missing::remove);
            }
            assertThat(missing).as("acknowledged writes that are missing").isEmpty();
        }

        private Stream<StatusResponse> statuses() {
            return members.values().stream().flatMap(node -> node.process().status().stream());
        }

        private long term() {
            return statuses().mapToLong(StatusResponse::getTerm).max().orElse(-1);
        }

        private KvClient operator() {
            return Clients.builder(endpoints(), "operator")
                    .deadline(TIMEOUT)
                    .attemptTimeout(Duration.ofSeconds(5))
                    .build();
        }

        private String endpoints() {
            return members.values().stream()
                    .map(node -> node.process().endpoint())
                    .collect(Collectors.joining(","));
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private static void log(String line) {
            System.out.println(Instant.now() + " " + line);
        }

        @Override
        public void close() throws IOException {
            try (cluster;
                    mute) {
                writer.shutdownNow();
                leftRunning.forEach(Command::close);
                if (application != null) {
                    application.close(Duration.ZERO);
                }
            }
        }
    }
}
