package io.ratiskv.server.propose;

import static io.ratiskv.server.fakes.Outcomes.put;

import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.LogClock;
import io.ratiskv.server.fakes.FakeLog;
import io.ratiskv.server.fakes.ManualClock;
import io.ratiskv.server.fakes.Outcomes;
import io.ratiskv.server.fakes.TaskQueue;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongToIntFunction;

/** A batcher before a log in memory, with a clock of its own, and the outcomes of its writes. */
abstract class BatchedWrites {
    static final Duration BESIDE_AFTER = Duration.ofMillis(20);
    static final Duration TIMEOUT = Duration.ofSeconds(2);
    final FakeLog log = new FakeLog();
    final ManualClock clock = new ManualClock();
    final TaskQueue propose = new TaskQueue();
    final Outcomes outcomes = new Outcomes();
    long appliedLogTime = 1_000;
    Function<Command, Admission> admission = Batchers.NO_FACTS.admission();
    int copies = 1;
    boolean holdsWrites;
    LongToIntFunction leaseKeys = Batchers.NO_FACTS.leaseKeys();
    WriteBatcher batcher = batcher(limits(4_096, 64 << 20, true));

    void tickAfter(Duration time) {
        clock.advance(time);
        batcher.tick();
        propose.runAll();
    }

    void submitOneByOne(String... keys) {
        for (String key : keys) {
            submit(key);
            propose.runAll();
        }
    }

    void fillWindow() {
        for (int i = 0; i < 4; i++) {
            submit("f" + i);
            propose.runAll();
        }
    }

    void submit(String... keys) {
        for (String key : keys) {
            batcher.submit(put(key), clock.in(TIMEOUT), outcomes.of(key));
        }
    }

    WriteBatcher batcher(BatchLimits limits) {
        WriteFacts facts = new WriteFacts(
                command -> admission.apply(command),
                () -> send -> copies,
                id -> leaseKeys.applyAsInt(id),
                () -> "",
                status -> holdsWrites,
                () -> null);
        return Batchers.plain(log, new LogClock(() -> appliedLogTime, clock), limits, propose, clock, facts);
    }

    static BatchLimits limits(int commands, long pendingBytes, boolean nudge) {
        return limits(commands, 1, pendingBytes, nudge);
    }

    static BatchLimits limits(int commands, int pipelinedCommandsMin, long pendingBytes, boolean nudge) {
        return new BatchLimits(
                new BatchLimits.Batch(1 << 20, commands),
                new BatchLimits.Pipelining(4, 4, pipelinedCommandsMin, 256 << 10, BESIDE_AFTER),
                Duration.ZERO,
                3 << 20,
                new BatchLimits.Pending(pendingBytes, 100_000),
                Duration.ofMillis(50),
                new BatchLimits.IdleCommit(nudge, Duration.ofMillis(15)));
    }
}
