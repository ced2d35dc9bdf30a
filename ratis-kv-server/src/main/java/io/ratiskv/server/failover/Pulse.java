package io.ratiskv.server.failover;

import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.propose.LeaseExpirer;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.PeriodicTask;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Paces the checks that must react within {@link LeaseExpirer#LOOK_EVERY}: expiry on the leader, and fast failover on
 * the others. They run at that interval only while they wait for something. Otherwise they run every
 * {@link #IDLE_MILLIS}, and after each event that may give them something to wait for.
 *
 * <p>Thread: {@link #beat} runs on {@code timer}; events are reported on any thread.
 */
public final class Pulse {
    /** Half of the longest step that the log clock counts. */
    public static final long IDLE_MILLIS = 100;

    private final Supplier<LogStatus> status;
    private final BooleanSupplier asLeader;
    private final BooleanSupplier asFollower;
    private final Alarm alarm;
    private final LongSupplier nanoTime;

    /**
     * @param asLeader the check of a ready leader; returns whether it waits for a deadline
     * @param asFollower the check of any other member; returns whether it lacks a connection to a leader
     * @param alarm has {@link #beat} run, in addition to every {@link #IDLE_MILLIS}
     */
    public Pulse(
            Supplier<LogStatus> status,
            BooleanSupplier asLeader,
            BooleanSupplier asFollower,
            Alarm alarm,
            LongSupplier nanoTime) {
        this.status = status;
        this.asLeader = asLeader;
        this.asFollower = asFollower;
        this.alarm = alarm;
        this.nanoTime = nanoTime;
    }

    public void beat() {
        if ((status.get().leaderReady() ? asLeader : asFollower).getAsBoolean()) {
            soon();
        }
    }

    /** An entry may set a deadline, and the first one of a term starts the leader's clock. */
    public void applied() {
        if (status.get().isLeader()) {
            soon();
        }
    }

    /** The lost connection may be the one to the leader. */
    public void connectionLost() {
        soon();
    }

    private void soon() {
        alarm.by(PeriodicTask.nextMultiple(LeaseExpirer.LOOK_EVERY.toMillis(), nanoTime.getAsLong()));
    }
}
