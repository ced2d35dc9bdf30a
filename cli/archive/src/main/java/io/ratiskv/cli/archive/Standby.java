package io.ratiskv.cli.archive;

import io.ratiskv.protocol.platform.FileErrors;
import io.ratiskv.protocol.platform.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Applies an archive to a data directory as it grows. At a gap or a bad piece it keeps its store until there is a later
 * base, and continues from that.
 *
 * <p>Thread: one; {@link #status} on any.
 */
public final class Standby {
    /** How often the store is made durable, which bounds the work of a restart and of a promotion. */
    private static final Duration SYNC_INTERVAL = Duration.ofMinutes(1);

    private static final Duration SLICE = Duration.ofMillis(500);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration STOP_GRACE = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private final Archive archive;
    private final Replica replica;
    private final StandbyDirectory directory;
    private final Duration delay;
    private final InstantSource clock;
    private final Replay.Listener listener;
    private final Replay replay;
    private final AtomicLong failures = new AtomicLong();
    private final Object interruption = new Object();
    private boolean hasEnded;
    private volatile boolean hasInterrupted;
    /** Loading a damaged base again would fail again, after a long download. */
    private final Set<String> triedBases = new HashSet<>();

    /** Why {@link #run} returned. */
    public enum End {
        SEALED,
        PROMOTING,
        STOPPED
    }

    /** @param completeAt see {@link Replay.Progress} */
    public record Status(long index, long revision, long completeAt, long failures) {}

    public Standby(
            Archive archive,
            Replica replica,
            StandbyDirectory directory,
            Duration delay,
            InstantSource clock,
            Replay.Listener listener)
            throws IOException {
        this.archive = archive;
        this.replica = replica;
        this.directory = directory;
        this.delay = delay;
        this.clock = clock;
        this.listener = listener;
        this.replay = new Replay(archive, replica, directory.progressIn(archive), listener);
    }

    /** Never blocks. */
    public Status status() {
        return new Status(
                replay.position().index(),
                replay.position().revision(),
                replay.progress().completeAt(),
                failures.get());
    }

    /** Runs until the archive is sealed, a promotion starts, or the thread is interrupted. */
    public End run() throws IOException {
        save();
        Thread following = Thread.currentThread();
        Thread watcher = Threads.start("standby-promotion", () -> interruptIfLate(following));
        End end;
        try {
            end = follow();
        } catch (InterruptedException stopped) {
            end = End.STOPPED;
        } finally {
            synchronized (interruption) {
                hasEnded = true;
            }
            watcher.interrupt();
        }
        if (hasInterrupted) {
            Thread.interrupted();
            end = End.PROMOTING;
        }
        save();
        return end;
    }

    /** A request to an archive that was lost with the old site is retried for longer than a promotion waits. */
    private void interruptIfLate(Thread following) {
        try {
            while (!directory.isBeingPromoted()) {
                Archiver.pause(POLL_INTERVAL);
            }
            Archiver.pause(STOP_GRACE);
            synchronized (interruption) {
                if (!hasEnded) {
                    hasInterrupted = true;
                    following.interrupt();
                }
            }
        } catch (InterruptedException | ClosedByInterruptException ended) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            listener.note(
                    "warning: a promotion will wait for the standby's current request: " + FileErrors.describe(e));
        }
    }

    private End follow() throws IOException, InterruptedException {
        RetryLog problems = new RetryLog("applying the archive", failures, clock, listener::note);
        long syncDue = System.nanoTime() + SYNC_INTERVAL.toNanos();
        while (!directory.isBeingPromoted()) {
            long sliceEnd = System.nanoTime() + SLICE.toNanos();
            Duration pause = RETRY_INTERVAL;
            try {
                long writtenBy = delay.isZero() ? RestorePoint.NONE : clock.millis() - delay.toMillis();
                Replay.Outcome outcome = replay.position().index() < 0
                        ? new Replay.Outcome(Replay.Stop.BROKEN, "the standby has no data")
                        : replay.advance(RestorePoint.LATEST, writtenBy, () -> System.nanoTime() - sliceEnd > 0);
                if (outcome.stop() == Replay.Stop.SEALED) {
                    return End.SEALED;
                }
                if (outcome.stop() != Replay.Stop.BROKEN) {
                    problems.succeeded();
                    pause = System.nanoTime() - sliceEnd > 0 ? Duration.ZERO : POLL_INTERVAL;
                } else if (loadBase(writtenBy)) {
                    syncDue = System.nanoTime();
                    pause = Duration.ZERO;
                } else {
                    problems.failed(outcome.problem() + "; waiting for a newer base"
                            + (delay.isZero() ? "" : " that is older than --delay"));
                }
            } catch (IOException e) {
                problems.failed(e);
            }
            if (System.nanoTime() - syncDue >= 0) {
                save();
                syncDue = System.nanoTime() + SYNC_INTERVAL.toNanos();
            }
            Archiver.pause(pause);
        }
        return End.PROMOTING;
    }

    private boolean loadBase(long writtenBy) throws IOException {
        Set<String> tried = new HashSet<>();
        boolean isLoaded = replay.loadBase(
                base -> base.time() <= writtenBy
                        && !triedBases.contains(Archive.baseName(base))
                        && tried.add(Archive.baseName(base)),
                this::mustStop);
        triedBases.addAll(tried);
        if (isLoaded) {
            listener.note("loaded the base at log index " + replay.position().index() + ", revision "
                    + replay.position().revision());
        }
        return isLoaded;
    }

    private boolean mustStop() {
        try {
            return Thread.currentThread().isInterrupted() || directory.isBeingPromoted();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void save() throws IOException {
        replica.sync();
        directory.write(archive, replay.progress(), delay);
    }
}
