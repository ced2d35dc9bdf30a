package io.ratiskv.server;

import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.consensus.LogClock;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.OutageMeter;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.live.AppliedRelay;
import io.ratiskv.server.monitoring.Observers;
import io.ratiskv.server.raft.RaftMemberConfig;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.runtime.AlarmClock;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.server.runtime.Stops;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.LongSupplier;

/**
 * Holds the services on which all others depend: the Raft member, the log, and the clock that stamps entries.
 *
 * @param stops collects the shutdown steps, in startup order
 */
record CoreServices(
        ServerConfig config,
        PreGroupServices preGroup,
        ServerParts parts,
        FatalFaultHandler faults,
        Stops stops,
        ScheduledExecutorService timer,
        RatisMember member,
        ReplicatedLog log,
        LogClock clock,
        OutageMeter outages) {
    /** Starts Raft. */
    static CoreServices lay(
            ServerConfig config,
            PreGroupServices preGroup,
            ServerParts parts,
            FatalFaultHandler faults,
            Stops stops,
            AppliedRelay applied)
            throws IOException {
        Security security = preGroup.security();
        RatisMember member = RatisMember.start(
                RaftMemberConfig.of(
                        config,
                        preGroup.directory().memberId(),
                        preGroup.join().group(),
                        security == null ? null : security.tls()),
                preGroup.directory(),
                StateLimits.of(config.settings(), config.memory()).reading(parts.formats()),
                applied,
                parts.raft(),
                faults,
                preGroup.monitoring().observers().raft());
        stops.push(member::close);
        ScheduledExecutorService timer = timer(stops);
        AlarmClock entriesDue = alarm(timer, System::nanoTime);
        entriesDue.runs("record which entries are on disk", member::tick);
        member.tickedBy(entriesDue);
        ReplicatedLog log = parts.log(member);
        LogClock clock = parts.logClock(() -> member.state().get().logTimeMillis());
        OutageMeter outages = new OutageMeter(
                member.leadership(),
                clock,
                System::currentTimeMillis,
                preGroup.peers()::wallClockOf,
                () -> countsOutages(member));
        return new CoreServices(config, preGroup, parts, faults, stops, timer, member, log, clock, outages);
    }

    private static boolean countsOutages(RatisMember member) {
        try {
            return member.state().get().countsOutages();
        } catch (NotAppendedException installing) {
            return false; // This member is not the leader.
        }
    }

    Observers observers() {
        return preGroup.monitoring().observers();
    }

    /** Returns an alarm on the timer that uses the given clock. The caller must still set its task. */
    AlarmClock alarm(LongSupplier nanoTime) {
        return alarm(timer, nanoTime);
    }

    private static AlarmClock alarm(ScheduledExecutorService timer, LongSupplier nanoTime) {
        return new AlarmClock(AlarmClock.Scheduler.of(timer), nanoTime);
    }

    private static ScheduledExecutorService timer(Stops stops) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, Threads.named("timer"));
        timer.setRemoveOnCancelPolicy(true); // Alarms are rescheduled constantly.
        stops.push(timer::shutdownNow);
        return timer;
    }

    /** Returns an executor with a single named thread, which is shut down with the member. */
    ExecutorService executor(String name) {
        ExecutorService executor = Executors.newSingleThreadExecutor(Threads.named(name));
        stops.push(executor::shutdown);
        return executor;
    }
}
