package io.ratiskv.server;

import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.compaction.SpaceMonitor;
import io.ratiskv.server.config.QueueConfig;
import io.ratiskv.server.config.RaftConfig;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.live.LiveQueueFacts;
import io.ratiskv.server.live.LiveQuotaFacts;
import io.ratiskv.server.propose.BatchLimits;
import io.ratiskv.server.propose.FormatGate;
import io.ratiskv.server.propose.ProposeThread;
import io.ratiskv.server.propose.WriteBatcher;
import io.ratiskv.server.propose.WriteFacts;
import io.ratiskv.server.quota.StorageAdmission;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.runtime.AlarmClock;
import io.ratiskv.server.runtime.Stops;
import io.ratiskv.server.space.MessageAdmission;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Holds the services on the write path: the log format gate, the batcher, and the space and quota checks. */
record WriteServices(FormatGate formats, WriteBatcher writes, SpaceMonitor space, StorageAdmission quotas) {
    static WriteServices open(CoreServices on) {
        FormatGate formats = formatGate(
                on.parts().formats(), on.member().state(), on.config().get(RaftConfig.LOG_FORMAT));
        LiveQueueFacts queues = new LiveQueueFacts(on.member().state());
        SpaceMonitor space = new SpaceMonitor(
                on.config().settings(),
                new MessageAdmission(
                        QueueConfig.maxMessages(
                                on.config().settings(), Runtime.getRuntime().maxMemory()),
                        queues),
                queues,
                on.preGroup().directory().root(),
                on.member(),
                on.faults());
        LiveQuotaFacts facts = new LiveQuotaFacts(on.member().state());
        StorageAdmission quotas = new StorageAdmission(facts);
        LiveState live = on.member().state();
        WriteFacts writeFacts = new WriteFacts(
                command -> quotas.admit(command).and(() -> space.admitMessages(command)),
                facts::copyCounter,
                id -> ask(live, state -> state.leases().weightOf(id), 1),
                () -> on.preGroup().history().idToStore(() -> hasGreetedAll(on)),
                on.outages()::holdsWrites,
                on.outages()::offset);
        AlarmClock writesDue = on.alarm(System::nanoTime);
        WriteBatcher writes = new WriteBatcher(
                on.log(),
                on.clock(),
                BatchLimits.of(on.config().settings()),
                proposeThread(on.stops()),
                System::nanoTime,
                on.observers().writes(),
                formats,
                writeFacts,
                writesDue);
        writesDue.runs("time out writes", writes::tick);
        on.outages().proposeWith(writes::passTime);
        on.stops().push(writes::close);
        on.stops().push(space::close);
        return new WriteServices(formats, writes, space, quotas);
    }

    /**
     * Has a leader raise the state of an earlier release to {@link LogFormat#WRITTEN_MIN}, even if no client writes.
     */
    void raiseFormat(LiveState live) {
        int least = LogFormat.WRITTEN_MIN;
        if (ask(live, state -> state.isEmpty() ? least : state.format(), least) < least) {
            var _ = writes.passTime(); // The next call repeats an attempt that has failed.
        }
    }

    private static boolean hasGreetedAll(CoreServices on) {
        Voters voters = on.member().leadership().voters();
        return Stream.concat(voters.current().stream(), voters.previous().stream())
                .allMatch(peer -> peer.memberId().equals(voters.self())
                        || on.preGroup().peers().connected(peer));
    }

    /**
     * Returns the format gate for a member with this state.
     *
     * @param raised the minimum format that the operator has configured; otherwise entries keep the format with which
     *     the cluster was created
     */
    private static FormatGate formatGate(LogFormats formats, LiveState live, int raised) {
        return new FormatGate(
                formats,
                () -> ask(live, ReplicatedState::format, formats.oldest()),
                () -> Math.max(raised, ask(live, ReplicatedState::beganWith, formats.oldest())));
    }

    private static int ask(LiveState live, ToIntFunction<ReplicatedState> question, int withoutState) {
        try {
            return question.applyAsInt(live.get());
        } catch (NotAppendedException installing) {
            return withoutState; // This member is not the leader.
        }
    }

    private static ProposeThread proposeThread(Stops stops) {
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(Threads.named("propose"));
        stops.push(executor::shutdown);
        return ProposeThread.of(executor);
    }
}
