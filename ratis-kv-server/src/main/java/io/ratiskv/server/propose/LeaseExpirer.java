package io.ratiskv.server.propose;

import io.ratiskv.server.consensus.LogClock;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.runtime.Alarm;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Makes the leader propose a batch when a lease is due by its log clock, because leases expire only when an entry is
 * applied and an idle cluster has no other entries. While more leases are due, the next batch follows as soon as the
 * previous one is applied. At most one such batch is in flight, and waiting writes take precedence; on a busy log,
 * their entries expire the leases.
 *
 * <p>While leases exist, log time is also written every {@link #WRITTEN_EVERY}. The next leader continues from the
 * newest timestamp, so a leader change delays the expiry of a lease by at most this interval plus the time without a
 * leader.
 *
 * <p>Sessions and remembered message ids also expire only with an entry. They need no precision and can be many, so the
 * leader proposes one entry per {@link #WRITTEN_EVERY} for them, and further ones only if that entry could not remove
 * all that were due. If nothing is due, log time is still written every {@link #IDLE_WRITTEN_EVERY}, so that history
 * ages on an idle cluster and a change of leader does not restart a long wait.
 *
 * <p>Thread: any.
 */
public final class LeaseExpirer {
    /** Longest time that passes without a stamp in the log while there are leases. */
    public static final Duration WRITTEN_EVERY = Duration.ofSeconds(1);

    /** Longest time that passes without a stamp in the log while there is a leader. */
    public static final Duration IDLE_WRITTEN_EVERY = Duration.ofMinutes(1);

    /**
     * The interval of checks for newly granted or inherited leases. It is short enough, because every lease lives
     * longer.
     */
    public static final Duration LOOK_EVERY = Duration.ofMillis(20);

    private final WriteBatcher writes;
    private final LogClock clock;
    private final Supplier<LogStatus> status;
    private final Supplier<Schedule> schedule;
    private final LongSupplier nanoTime;
    private final Alarm alarm;
    private final AtomicBoolean inFlight = new AtomicBoolean();

    /**
     * The times of the applied state, in milliseconds of log time; {@code Long.MAX_VALUE} means never.
     *
     * @param appliedMillis the newest stamp
     * @param deadlineMillis when the next lease ends or the next message is due
     * @param cleanupMillis when the next session or remembered message id expires
     */
    public record Schedule(long appliedMillis, long deadlineMillis, long cleanupMillis) {
        /** Of a member that has no state at present. */
        public static final Schedule NONE = new Schedule(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * @param schedule must not block
     * @param alarm has {@link #tick} run at a deadline
     */
    public LeaseExpirer(
            WriteBatcher writes,
            LogClock clock,
            Supplier<LogStatus> status,
            Supplier<Schedule> schedule,
            LongSupplier nanoTime,
            Alarm alarm) {
        this.writes = writes;
        this.clock = clock;
        this.status = status;
        this.schedule = schedule;
        this.nanoTime = nanoTime;
        this.alarm = alarm;
    }

    /**
     * Samples the log clock, and proposes a batch if one is due. Call it within {@link #LOOK_EVERY} of each applied
     * entry, and often enough for the clock.
     *
     * @return whether there is a deadline, so that the next call must follow within {@link #LOOK_EVERY}
     */
    public boolean tick() {
        LogStatus now = status.get();
        if (!now.leaderReady()) {
            return false;
        }
        Schedule next = schedule.get();
        long time = clock.stamp(now);
        long deadline = next.deadlineMillis();
        if (time < deadline && deadline - time < LOOK_EVERY.toMillis()) {
            alarm.by(nanoTime.getAsLong() + Duration.ofMillis(deadline - time).toNanos());
        }
        boolean cleanupIsDue = time >= next.cleanupMillis();
        boolean due = time >= deadline || (cleanupIsDue && next.cleanupMillis() <= next.appliedMillis());
        Duration interval = deadline != Long.MAX_VALUE || cleanupIsDue ? WRITTEN_EVERY : IDLE_WRITTEN_EVERY;
        boolean stale = time - next.appliedMillis() >= interval.toMillis();
        if ((due || stale) && inFlight.compareAndSet(false, true)) {
            // Start from a completed stage, so that a synchronous exception also clears the in-flight state.
            CompletableFuture.completedFuture(writes)
                    .thenCompose(WriteBatcher::passTime)
                    .whenComplete((applied, failure) -> settled(due, failure == null && applied));
        }
        return deadline != Long.MAX_VALUE;
    }

    private void settled(boolean due, boolean applied) {
        inFlight.set(false);
        if (due && applied) {
            writes.requestIdleCommit(); // Followers and their watches learn of the expiry immediately.
            tick();
        }
        // After a failure, leave the retry to the next tick, so that attempts are spaced out.
    }
}
