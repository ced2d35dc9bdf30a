package io.ratiskv.server.raft.workaround;

import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.runtime.FatalFaultHandler;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a member is running but no longer participates in its group, and repairs it.
 *
 * <p>Ratis 3.3.1 reports its division as RUNNING even after some of its threads have terminated. A part that
 * {@link RaftThreads} finds missing is restarted in place where that is safe, so that elections continue as soon as the
 * disk accepts votes again. The process exits with a message if that cannot help, if the division has been closed
 * although the server reports RUNNING, or if the server closed itself (after a long process pause). It
 * also keeps the {@link PeerAddresses} in line with the configuration.
 *
 * <p>Test: {@code DivisionWatchdogIT}. Can go, with {@link RaftThreads}, {@link LostPart} and {@link RoleReset}, when
 * Ratis restarts its threads or closes the division.
 *
 * <p>Thread: {@code watchdog}, which never blocks; {@code role-reset}, which waits for the disk, Ratis and other members.
 */
public final class DivisionWatchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DivisionWatchdog.class);
    private static final long CHECK_INTERVAL_MILLIS = 500;
    private static final int CLOSING_CHECKS_MAX = 20;

    /** Ratis reports that a member was removed only after it has closed the division. */
    private static final int CLOSED_CHECKS_MAX = 2;

    /** A part that is missing in this many consecutive checks is not explained by a role change. */
    private static final int LOST_CHECKS = 2;

    /** A part that is missing in this many consecutive checks cannot be restored in place. */
    private static final int LOST_CHECKS_MAX = 20;

    /** The same loss is logged once in that time: a disk may refuse votes for long. */
    private static final long LOG_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final RaftServer server;
    private final RaftServer.Division division;
    private final Departure departure;
    private final FatalFaultHandler faults;
    private final RaftThreads threads;
    private final RoleReset reset;
    private final RemovalInquiry removal;
    private final PeerAddresses addresses;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("watchdog"));
    private final ExecutorService resets = Executors.newSingleThreadExecutor(Threads.named("role-reset"));
    private final AtomicBoolean resetting = new AtomicBoolean();

    /** What is to be done when the cluster has removed this member. */
    public interface Departure {
        /** Whether it has, as far as Ratis reported. */
        boolean removed();

        /** Remembers it on disk. */
        void leave() throws IOException;
    }

    // Only used by the watchdog's thread.
    private int closingChecks;
    private int closedChecks;
    private @Nullable LostPart lost;
    private int lostChecks;

    // Only used by the thread that brings back.
    private final Map<LostPart, Long> loggedNanos = new EnumMap<>(LostPart.class);

    private volatile boolean takesNoPart;
    private volatile boolean removalConfirmed;

    public DivisionWatchdog(
            RaftServer server, RaftServer.Division division, Departure departure, FatalFaultHandler faults) {
        this.server = server;
        this.division = division;
        this.departure = departure;
        this.faults = faults;
        this.threads = new RaftThreads(division);
        this.reset = new RoleReset(division);
        this.removal = new RemovalInquiry(division);
        this.addresses = new PeerAddresses(division);
    }

    public void start() {
        thread.scheduleWithFixedDelay(this::check, CHECK_INTERVAL_MILLIS, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Whether this member has stopped participating and cannot be restored in place. Thread: any. */
    public boolean takesNoPart() {
        return takesNoPart;
    }

    private void check() {
        try {
            checkLifeCycle();
            checkThreads();
            if (!addresses.moved().isEmpty()) {
                runUnlessBusy(() -> addresses.moved().forEach(addresses::update));
            }
            if (removal.isDue()) {
                runUnlessBusy(this::closeIfRemoved);
            }
        } catch (IOException | RuntimeException | Error e) {
            // The next check must run regardless.
            LOG.error("Could not check this member's Raft threads", e);
        }
    }

    private void checkLifeCycle() {
        LifeCycle.State ofServer = server.getLifeCycleState();
        LifeCycle.State ofDivision = division.getInfo().getLifeCycleState();
        if (ofServer.isClosingOrClosed() || ofDivision.isClosingOrClosed() || ofDivision == LifeCycle.State.EXCEPTION) {
            if (ofServer.isRunning() && removed()) {
                leave();
                return;
            }
            if (ofDivision == LifeCycle.State.CLOSING && closingChecks++ < CLOSING_CHECKS_MAX) {
                return;
            }
            if (ofServer.isRunning() && ofDivision == LifeCycle.State.CLOSED && closedChecks++ < CLOSED_CHECKS_MAX) {
                return;
            }
            faults.halt(
                    "This member's Raft group has stopped (server " + ofServer + ", group " + ofDivision
                            + "); the log above has the reason. Start the member again.",
                    null);
        }
    }

    private void checkThreads() throws IOException {
        LostPart now = threads.lost();
        lostChecks = now != null && now == lost ? lostChecks + 1 : 1;
        lost = now;
        boolean last = lostChecks >= LOST_CHECKS_MAX;
        takesNoPart = now != null
                && switch (now.cure()) {
                    case NEW_ROLE -> last;
                    case WRITE_TERM -> false;
                    case RESTART -> lostChecks >= LOST_CHECKS;
                };
        if (now != null && lostChecks >= LOST_CHECKS) {
            runUnlessBusy(() -> bringBack(now, last));
        }
    }

    private void runUnlessBusy(Runnable task) {
        if (resetting.compareAndSet(false, true)) {
            try {
                resets.execute(() -> {
                    try {
                        task.run();
                    } finally {
                        resetting.set(false);
                    }
                });
            } catch (RejectedExecutionException closed) {
                LOG.debug("Raft threads are not restored while this member is stopping", closed);
            }
        }
    }

    private void closeIfRemoved() {
        if (!removalConfirmed && removal.isConfirmed()) {
            removalConfirmed = true;
            division.close();
        }
    }

    private void bringBack(LostPart part, boolean last) {
        try {
            synchronized (division) { // The role cannot change here, so a part that is missing now is really lost.
                if (threads.lost() != part) {
                    return;
                }
                if (part.cure() == LostPart.Cure.WRITE_TERM) {
                    reset.writeTerm();
                    LOG.info("The term that this member follows in is on its disk now.");
                    return;
                }
            }
            if (last || part.cure() == LostPart.Cure.RESTART) {
                faults.halt("This member " + part.sentence() + ". The log above has the reason. Start it again.", null);
                return;
            }
            if (isNews(part)) {
                LOG.warn("This member {}: resetting it to follower.", part.sentence());
            }
            reset.becomeFollower();
            if (threads.lost() == part) {
                reset.becomeFollowerInNextTerm();
            }
        } catch (IOException | RuntimeException | Error e) {
            if (isNews(part)) {
                LOG.warn("This member {}. That is tried again until it succeeds: {}", part.sentence(), e.toString());
            }
        }
    }

    private boolean isNews(LostPart part) {
        long now = System.nanoTime();
        Long before = loggedNanos.get(part);
        boolean news = before == null || now - before >= LOG_EVERY_NANOS;
        if (news) {
            loggedNanos.put(part, now);
        }
        return news;
    }

    /** Either the others have reported so, or this member led and saw its own removal committed. */
    private boolean removed() {
        return departure.removed()
                || removalConfirmed
                || (division.getInfo().isLeader()
                        && Standing.of(division) == Standing.OUTSIDE
                        && division.getRaftConf().getLogEntryIndex()
                                <= division.getRaftLog().getLastCommittedIndex());
    }

    private void leave() {
        try {
            departure.leave();
            faults.left("This member was removed from its cluster, and exits. After a restart it stays inactive"
                    + " until it is added ('member add'); its data directory may be deleted.");
        } catch (IOException e) {
            faults.halt("This member was removed from its cluster, which could not be noted on its disk.", e);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        resets.shutdownNow();
    }
}
