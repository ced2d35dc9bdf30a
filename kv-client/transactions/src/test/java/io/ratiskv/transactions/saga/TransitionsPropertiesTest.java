package io.ratiskv.transactions.saga;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.client.Codec;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.saga.StepResult.Kind;
import io.ratiskv.transactions.saga.internal.records.Command;
import io.ratiskv.transactions.saga.internal.records.Phase;
import io.ratiskv.transactions.saga.internal.records.SagaRecord;
import io.ratiskv.transactions.saga.internal.records.StepRecord;
import io.ratiskv.transactions.saga.internal.records.StepState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.jspecify.annotations.Nullable;

/**
 * Checks the state machine against services with an inbox. Runners can stop at any point: between two calls, between a
 * call and the commit that records it, and after that commit. A runner that has lost its turn may continue its calls
 * indefinitely; only its commits are rejected. Calls and responses get lost. Signals and commands arrive between any
 * two of these events. The store can be restored, while the services keep their state.
 */
final class TransitionsPropertiesTest {
    private static final String SIGNAL = "approved";
    private static final ByteString BODY = ByteString.copyFromUtf8("Ann");
    private static final List<Command> INPUTS =
            List.of(Command.SIGNAL, Command.RETRY, Command.SKIP, Command.COMPENSATE);

    /** Where a saga waits for its signal. */
    enum SignalAt {
        NOWHERE,
        BEFORE_PIVOT,
        END
    }

    /** A process that has, or had, the turn. */
    private static final class Runner {
        private final int token;
        private SagaRecord seen;
        private final Map<String, StepResult> results = new LinkedHashMap<>();

        Runner(int token, SagaRecord seen) {
            this.token = token;
            this.seen = seen;
        }
    }

    private static final class World {
        private final Saga<String> saga;
        private SagaRecord record;
        private int token;
        private long nowMillis;
        private final Deque<Runner> processes = new ArrayDeque<>();
        private @Nullable Command command;
        private @Nullable ByteString signal;
        private final Set<Command> accepted = EnumSet.noneOf(Command.class);
        /** Steps whose success a commit has recorded. */
        private final Set<String> committed = new HashSet<>();

        World(Saga<String> saga) {
            this.saga = saga;
            this.record = SagaRecord.newBuilder()
                    .addAllStages(saga.records())
                    .setPhase(Phase.RUNNING)
                    .build();
        }

        private PendingInputs inputs() {
            return new PendingInputs(command, Transitions.awaitedSignal(record).isPresent() ? signal : null);
        }

        /** Sends an input, which is accepted by the rules of {@link SagaInputs}. Only a signal's step is skipped. */
        void send(Command input) {
            if (input == Command.SIGNAL) {
                boolean isOpen = steps().anyMatch(step -> step.getSignal() && step.getState() == StepState.OPEN);
                if (isOpen
                        && !Transitions.isUndoing(record)
                        && !Transitions.isFinished(record)
                        && !inputs().skips(record, SIGNAL)) {
                    signal = BODY;
                    accepted.add(input);
                }
            } else if (Transitions.commanded(record, input, nowMillis).isPresent()
                    && inputs().admits(input)
                    && (input != Command.SKIP
                            || Transitions.awaitedSignal(record).isPresent())) {
                command = input;
                accepted.add(input);
            }
        }

        Stream<StepRecord> steps() {
            return record.getStagesList().stream().flatMap(stage -> stage.getStepsList().stream());
        }

        /** Another process gets the turn; the one before it may not know. */
        void takeOver() {
            if (record.getPhase() == Phase.STUCK && inputs().isEmpty()) {
                send(Transitions.awaitedSignal(record).isPresent() ? Command.SIGNAL : Command.RETRY);
            }
            nowMillis = Math.max(nowMillis, record.getDueMs());
            Runner process = new Runner(++token, Transitions.resumed(record, nowMillis));
            processes.push(process);
            if (!inputs().isEmpty()) {
                write(process, inputs().obeyed(process.seen, nowMillis).orElseThrow());
            }
            if (processes.size() > 3) {
                processes.removeLast();
            }
        }

        /**
         * Performs the next action of this process. {@code fate} is 0 for success, 1 if the call is lost, and 2 if its
         * response is lost.
         */
        void act(Runner process, int fate) throws Exception {
            if (Transitions.mustRepeat(process.seen)) {
                repeat(process, fate);
                return;
            }
            for (StepRecord step : Transitions.stage(process.seen).getStepsList()) {
                if (!step.getSignal()
                        && Transitions.isOpen(process.seen, step)
                        && !process.results.containsKey(step.getName())) {
                    process.results.put(step.getName(), call(process, step.getName(), fate));
                    return;
                }
            }
            commit(process);
        }

        private void repeat(Runner process, int fate) {
            StepRecord next = process.seen.getStagesList().stream()
                    .flatMap(stage -> stage.getStepsList().stream())
                    .filter(step -> Transitions.isRepeated(step) && !process.results.containsKey(step.getName()))
                    .findFirst()
                    .orElse(null);
            if (next != null) {
                process.results.put(next.getName(), call(process, next.getName(), fate));
            } else if (process.token == token) {
                write(process, inputs().repeated(process.seen, process.results, nowMillis, 0.5));
            } else {
                processes.remove(process);
            }
        }

        /** Returns a task that takes the store back to its present state, and stops all runners. */
        Runnable backUp() {
            SagaRecord kept = record;
            ByteString keptSignal = signal;
            int revision = ++token;
            return () -> {
                record = Transitions.restored(kept, revision);
                signal = keptSignal;
                command = null;
                processes.clear();
            };
        }

        private StepResult call(Runner process, String name, int fate) {
            StepResult result = StepResult.of(Kind.FAILED, "lost");
            if (fate != 1) {
                Stage.Step<String> step = saga.stages().stream()
                        .flatMap(stage -> stage.steps().stream())
                        .filter(one -> one.name().equals(name))
                        .findFirst()
                        .orElseThrow();
                try {
                    result = new StepRun<>(new SagaKeys(Namespace.DEFAULT), "id", saga, process.seen, step).run();
                } catch (Exception thrown) {
                    result = StepResult.of(thrown);
                }
            }
            return fate == 0 ? result : StepResult.of(Kind.FAILED, "lost");
        }

        private void commit(Runner process) {
            if (process.token != token) {
                processes.remove(process);
                return;
            }
            if (Transitions.awaitedSignal(process.seen).isPresent()) {
                write(process, inputs().waited(process.seen, nowMillis));
                return;
            }
            process.results.forEach((step, result) -> {
                if (result.kind() == Kind.ANSWERED && !Transitions.isUndoing(process.seen)) {
                    committed.add(step);
                }
            });
            write(process, inputs().ran(process.seen, process.results, nowMillis, 0.5));
        }

        private void write(Runner process, SagaRecord after) {
            if (command == Command.COMPENSATE) {
                assertThat(after.getPhase()).as("after compensate").isIn(Phase.UNDOING, Phase.UNDONE);
                assertThat(after.getStage()).isLessThanOrEqualTo(record.getStage());
            }
            command = null;
            if (PendingInputs.consumedSignal(record, after).isPresent()) {
                signal = null;
                committed.add(SIGNAL);
            }
            record = after.toBuilder().setChangedMs(nowMillis).build();
            process.results.clear();
            process.seen = record;
            if (record.getDueMs() > 0 || !Transitions.isLive(record)) {
                token++;
                processes.remove(process);
            }
        }
    }

    /** @param refusing which step refuses; beyond the last one up to the pivot: none */
    private static Saga<String> saga(
            Services services, int before, int parallel, boolean pivot, int refusing, SignalAt signal) {
        SagaBuilder<String> builder = Saga.named("model", 1, Codec.TEXT);
        int count = 0;
        for (int stage = 0; stage < before; stage++) {
            for (int step = 0; step < parallel; step++) {
                StepBody<String> body = services.once(count == refusing ? 1 : 0);
                String name = "s" + count++;
                (step == 0 ? builder.step(name, body) : builder.and(name, body)).undo(services::undo);
            }
        }
        if (signal == SignalAt.BEFORE_PIVOT) {
            builder.signal(SIGNAL, Duration.ofMinutes(2));
        }
        if (pivot) {
            builder.pivot("pivot", services.once(count == refusing ? 1 : 0))
                    .undo(services::undo)
                    .step("last", services.once(0));
        }
        if (signal == SignalAt.END) {
            builder.signal(SIGNAL, Duration.ofMinutes(2));
        }
        return builder.build();
    }

    private static Saga<String> tcc(Services services, int participants, int refusing) {
        Tcc<String> tcc = Tcc.named("model", 1, Codec.TEXT);
        for (int i = 0; i < participants; i++) {
            tcc.participant("p" + i, services.once(i == refusing ? 1 : 0), services::confirm, services::undo);
        }
        return tcc.build();
    }

    @Property(tries = 2000)
    void every_step_of_a_saga_takes_effect_once_or_is_undone(
            @ForAll @IntRange(min = 1, max = 3) int before,
            @ForAll @IntRange(min = 1, max = 3) int parallel,
            @ForAll boolean pivot,
            @ForAll SignalAt signal,
            @ForAll @IntRange(max = 9) int refusing,
            @ForAll @Size(max = 60) List<@IntRange(max = 999) Integer> schedule,
            @ForAll Random inputs)
            throws Exception {
        Services services = new Services();
        check(new World(saga(services, before, parallel, pivot, refusing, signal)), services, schedule, inputs);
    }

    @Property(tries = 1000)
    void participants_all_confirm_or_all_cancel(
            @ForAll @IntRange(min = 1, max = 3) int participants,
            @ForAll @IntRange(max = 5) int refusing,
            @ForAll @Size(max = 40) List<@IntRange(max = 999) Integer> schedule,
            @ForAll Random inputs)
            throws Exception {
        Services services = new Services();
        check(new World(tcc(services, participants, refusing)), services, schedule, inputs);
        assertThat(services.rows().values().stream().distinct()).hasSize(1);
    }

    @Property(tries = 1000)
    void a_saga_that_is_restored_repeatedly_takes_effect_once_or_is_undone(
            @ForAll boolean isTcc,
            @ForAll SignalAt signal,
            @ForAll @IntRange(max = 6) int refusing,
            @ForAll Random random)
            throws Exception {
        Services services = new Services();
        World world = new World(isTcc ? tcc(services, 3, refusing) : saga(services, 2, 2, true, refusing, signal));
        for (int restores = 1 + random.nextInt(3); restores > 0; restores--) {
            play(world, random, random.nextInt(12));
            Runnable restore = world.backUp();
            play(world, random, random.nextInt(40));
            restore.run();
        }
        play(world, random, 10_000);

        assertThat(Transitions.isFinished(world.record)).isTrue();
        int expected = world.record.getPhase() == Phase.DONE ? 1 : 0;
        assertThat(services.effects().values()).allMatch(effects -> effects == expected);
    }

    /** Calls fail, time passes and runners crash. An operator retries the saga whenever it is stuck. */
    private static void play(World world, Random random, int events) throws Exception {
        for (int i = 0; i < events && !Transitions.isFinished(world.record); i++) {
            world.nowMillis += random.nextInt(5) == 0 ? Duration.ofMinutes(6).toMillis() : 1;
            if (random.nextInt(10) == 0) {
                world.send(Command.SIGNAL);
            }
            if (world.processes.isEmpty() || world.processes.peek().token != world.token || random.nextInt(20) == 0) {
                world.takeOver();
            } else {
                world.act(world.processes.peek(), Math.max(0, random.nextInt(10) - 7));
            }
        }
    }

    private static void check(World world, Services services, List<Integer> schedule, Random inputs) throws Exception {
        world.takeOver();
        for (int choice : schedule) {
            // Compensation ends most stories early, so it is frequent only when the saga is stuck.
            Command input = INPUTS.get(inputs.nextInt(INPUTS.size()));
            if (inputs.nextInt(world.record.getPhase() == Phase.STUCK ? 1 : input == Command.COMPENSATE ? 10 : 3)
                    == 0) {
                world.send(input);
            }
            if (world.record.getPhase() == Phase.STUCK && inputs.nextBoolean()) {
                world.send(INPUTS.get(inputs.nextInt(INPUTS.size())));
            }
            world.nowMillis += choice % 7 == 0 ? Duration.ofMinutes(3).toMillis() : 1;
            List<Runner> processes = new ArrayList<>(world.processes);
            boolean isFinished = Transitions.isFinished(world.record);
            if (!isFinished && (processes.isEmpty() || choice % 10 == 0)) {
                world.takeOver();
            } else if (!processes.isEmpty()) {
                world.act(processes.get(choice / 10 % processes.size()), Math.max(0, choice % 8 - 5));
            }
        }
        // From here on nothing fails, but runners that have lost their turn continue their calls.
        for (int actions = 0; !Transitions.isFinished(world.record); actions++) {
            assertThat(actions).as("steps until it ends").isLessThan(1_000);
            if (world.processes.isEmpty() || world.processes.peek().token != world.token) {
                world.takeOver();
            } else {
                world.act(world.processes.peek(), 0);
            }
        }
        while (!world.processes.isEmpty()) {
            world.act(world.processes.peek(), 0);
        }
        boolean isDone = world.record.getPhase() == Phase.DONE;
        assertThat(services.effects().values()).allMatch(effects -> effects == (isDone ? 1 : 0));
        if (isDone) {
            assertThat(services.effects().keySet())
                    .containsAll(world.saga.stages().stream()
                            .flatMap(stage -> stage.steps().stream())
                            .filter(step -> step.body() != null)
                            .map(step -> "id/" + step.keyName())
                            .toList());
        }
        checkInputs(world);
        world.steps()
                .forEach(step -> assertThat(Transitions.hasAnswer(world.record, step))
                        .as("step %s has an answer", step.getName())
                        .isEqualTo(world.committed.contains(step.getName())));
    }

    private static void checkInputs(World world) {
        assertThat(world.command).as("pending command").isNull();
        if (world.accepted.contains(Command.COMPENSATE)) {
            assertThat(world.record.getPhase()).isEqualTo(Phase.UNDONE);
        }
        if (world.accepted.contains(Command.SKIP)) {
            assertThat(world.steps()).anyMatch(step -> step.getState() == StepState.SKIPPED);
        }
        if (world.accepted.contains(Command.SIGNAL)) {
            assertThat(world.record.getUndoneBecause()).doesNotContain("did not come in time");
            if (world.record.getPhase() == Phase.DONE) {
                assertThat(world.steps()).anyMatch(step -> step.getAnswer().equals(BODY));
            }
        }
    }
}
