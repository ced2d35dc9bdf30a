package io.ratiskv.server.monitoring;

import io.ratiskv.server.config.HttpConfig;
import io.ratiskv.server.consensus.ApplyProgress;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.http.Check;
import io.ratiskv.server.http.Health;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.raft.disk.LogWrites;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the liveness and readiness of this member. A member is live unless a restart would repair something. In
 * particular, a member that is partitioned from the others or is catching up is live.
 *
 * <p>Thread: {@link #check} runs on {@code timer}; the other methods on any thread.
 */
public final class MemberHealth implements Health.Source {
    /** Applying is stuck, and needs a restart, after this many checks without {@link ApplyProgress}. */
    static final int STUCK_CHECKS = 240;

    /** A disk that takes longer for one write is considered hung, and clients would wait for this member in vain. */
    static final Duration LOG_WRITE_MAX = Duration.ofSeconds(10);

    private final Facts facts;
    private final long lagMax;
    private final boolean awaitsCatchUp;
    private final ApplyProgress progress = new ApplyProgress();

    /** The state that the checks examine. No method may block. */
    interface Facts {
        LogStatus log();

        /** Newest entry that any member is known to have committed. */
        long knownCommitIndex();

        /** Whether this member has applied what was committed when it first heard a leader. */
        boolean hasCaughtUp();

        /** Whether this member has stopped participating in its Raft group. */
        boolean stopped();

        /** Whether this member is in the configuration, as known here, and its admission is committed. */
        boolean inConfiguration();

        /** Whether there is a store to read from. */
        boolean hasState();

        /** How long the current write of the log has been in progress; zero if there is none. */
        Duration unfinishedLogWrite();

        /** The member's current alarms. */
        List<String> alarms();
    }

    public MemberHealth(Facts facts, HttpConfig.Readiness readiness) {
        this.facts = facts;
        this.lagMax = readiness.lagMax();
        this.awaitsCatchUp = readiness.awaitsCatchUp();
    }

    public static Facts of(RatisMember member, LogWrites logWrites, Supplier<List<String>> alarms) {
        return new Facts() {
            @Override
            public LogStatus log() {
                return member.log().status();
            }

            @Override
            public long knownCommitIndex() {
                return member.knownCommitIndex();
            }

            @Override
            public boolean hasCaughtUp() {
                return member.hasCaughtUp();
            }

            @Override
            public boolean stopped() {
                return member.stopped();
            }

            @Override
            public boolean inConfiguration() {
                return member.admitted();
            }

            @Override
            public boolean hasState() {
                try {
                    member.state().get();
                    return true;
                } catch (NotAppendedException installing) {
                    return false;
                }
            }

            @Override
            public Duration unfinishedLogWrite() {
                return logWrites.unfinished();
            }

            @Override
            public List<String> alarms() {
                return alarms.get();
            }
        };
    }

    /** Returns the readiness check for a leader's alarm that it commits no writes. */
    public static Check writes(Optional<String> alarm) {
        return Check.of("writes", alarm.isEmpty(), alarm.orElse("none is held up by this member"));
    }

    /** Called twice a second. */
    public void check() {
        facts.unfinishedLogWrite(); // A write's age is measured from the first call that sees it.
        progress.check(facts.log(), facts.hasState());
    }

    @Override
    public List<Check> liveness() {
        boolean stopped = facts.stopped();
        boolean stuck = progress.checksWithoutProgress() >= STUCK_CHECKS;
        LogStatus log = facts.log();
        return List.of(
                Check.of(
                        "raft-group",
                        !stopped,
                        stopped ? "this member has stopped participating in its Raft group" : "participating"),
                Check.of(
                        "applying",
                        !stuck,
                        stuck
                                ? "entry " + (log.appliedIndex() + 1)
                                        + " is committed and has not been applied for minutes"
                                : "entry " + log.appliedIndex() + " of " + log.commitIndex() + " committed"));
    }

    @Override
    public List<Check> readiness() {
        LogStatus log = facts.log();
        long lag = Math.max(log.commitIndex(), facts.knownCommitIndex()) - log.appliedIndex();
        List<String> alarms = facts.alarms();
        boolean member = facts.inConfiguration();
        boolean caughtUp = facts.hasCaughtUp();
        boolean stalled = progress.isStalled();
        Duration hanging = facts.unfinishedLogWrite();
        return List.of(
                Check.of(
                        "configuration",
                        member,
                        member ? "a member" : "not a member of the group, according to the local configuration"),
                Check.of(
                        "leader",
                        log.leaderId() != null,
                        log.leaderId() == null
                                ? "none is known"
                                : MemberId.nameOf(log.leaderId()) + " leads term " + log.term()),
                Check.of("store", facts.hasState(), facts.hasState() ? "open" : "a snapshot is being installed"),
                Check.of(
                        "caught-up",
                        caughtUp || !awaitsCatchUp,
                        (caughtUp ? "has" : "has not yet") + " applied what was committed before its start"
                                + (awaitsCatchUp ? "" : "; not required, because http.ready-max-lag is set")),
                Check.of("apply-lag", lag <= lagMax, Math.max(0, lag) + " entries behind; the limit is " + lagMax),
                Check.of(
                        "apply-progress",
                        !stalled,
                        stalled
                                ? "entry " + (log.appliedIndex() + 1) + " is committed and has not been applied for "
                                        + progress.checksWithoutProgress() / 2 + " s"
                                : "committed entries are applied"),
                Check.of(
                        "log-disk",
                        hanging.compareTo(LOG_WRITE_MAX) < 0,
                        hanging.toSeconds() == 0
                                ? "log writes complete"
                                : "has not finished a write of the log for " + hanging.toSeconds() + " s"),
                // Low space never fails readiness: reads and deletes still work, and no client could free space if no
                // member were ready.
                Check.of("space", true, alarms.isEmpty() ? "has space" : String.join("; ", alarms)));
    }
}
