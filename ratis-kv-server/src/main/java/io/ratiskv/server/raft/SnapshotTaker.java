package io.ratiskv.server.raft;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.raft.disk.SnapshotArchive;
import io.ratiskv.server.raft.disk.SnapshotChecksums;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.server.storage.DamagedFileException;
import io.ratiskv.server.storage.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots while entries continue to be applied. It flushes the store, takes a checkpoint between two entries
 * (the only pause, of milliseconds), and then verifies the new files, computes checksums and fsyncs. Only then does it delete what the snapshot
 * replaces: older snapshots and the log that it covers. Log that is retained for other members (see {@link LogTail})
 * is dropped as soon as they no longer need it, or the disk is short.
 *
 * <p>Ratis is not asked to take them. Version 3.3.1 handles such a request only after applying everything that was
 * committed at its previous check. On a member that is catching up, that can be most of the log it has received, and
 * its disk usage would grow until then.
 *
 * <p>Thread: its own, {@code snapshot}; the public methods may be called from any.
 */
public final class SnapshotTaker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTaker.class);
    private static final long CHECK_INTERVAL_MILLIS = 500;

    /**
     * At shutdown, one part in this many of the usual amount of log triggers a snapshot, so the next start need not
     * replay it.
     */
    private static final int LAST_PART = 8;

    /** How often retained log is checked, which lists all segments. */
    private static final long RETAINED_CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Damage persists, and each attempt adds a table to the store and reads all new ones. */
    private static final long DAMAGE_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The other steps of a stop may take 18 of its 30 s. */
    private static final long CLOSE_SECONDS = 5;

    private final RaftMemberConfig config;
    private final LiveState live;
    private final KvStateMachine machine;
    private final SnapshotArchive archive;
    private final LogTail logTail;
    private final CommittedLog log;
    private final RaftObserver observer;
    private final StoreRepair repair;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("snapshot"));
    private volatile Times last = new Times(0, 0);
    private volatile boolean spaceIsShort;
    private volatile boolean diskIsShort;
    // Used only by the snapshot thread. The log between the two indexes is retained for other members.
    private long droppedIndex = -1;
    private long replacedIndex = -1;
    private long retainedCheckNanos;
    private boolean diskWasShort;
    private long pausedUntilNanos = System.nanoTime();

    /**
     * The newest snapshot, and how the last one that was taken here went.
     *
     * @param index of the newest, also if the leader sent it or an earlier process took it; 0 if there is none
     * @param durationMicros 0 if none was taken since the start
     * @param pauseMicros for how long nothing was applied
     */
    public record Figures(long index, long durationMicros, long pauseMicros) {}

    private record Times(long durationMicros, long pauseMicros) {}

    SnapshotTaker(
            RaftMemberConfig config,
            LiveState live,
            KvStateMachine machine,
            SnapshotArchive archive,
            LogTail logTail,
            CommittedLog log,
            RaftObserver observer,
            FatalFaultHandler faults) {
        this.repair = new StoreRepair(live, archive, log::start, observer, faults);
        this.observer = observer;
        this.logTail = logTail;
        this.config = config;
        this.live = live;
        this.machine = machine;
        this.archive = archive;
        this.log = log;
    }

    void start() {
        thread.scheduleWithFixedDelay(this::check, CHECK_INTERVAL_MILLIS, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Takes a snapshot now; completes with the index it holds, once it is durable and counts. */
    public CompletableFuture<Long> takeNow() {
        CompletableFuture<Long> taken = new CompletableFuture<>();
        thread.execute(() -> {
            try {
                taken.complete(take(false));
            } catch (IOException | RuntimeException | Error e) {
                taken.completeExceptionally(e);
            }
        });
        return taken;
    }

    /**
     * While space is short, a snapshot is taken for every segment of the log.
     *
     * @param full whether to retain no log before a snapshot, and only one snapshot, because each one pins every table
     *     that existed when it was taken. A member that is receiving the older snapshot restarts with the newer one
     */
    public void spaceIsShort(boolean pressed, boolean full) {
        spaceIsShort = pressed;
        logTail.spaceIsShort(full);
        archive.keepOne(full);
    }

    /** While disk space is short, nothing is retained for other members or for archives. */
    public void diskIsShort(boolean now) {
        logTail.diskIsShort(now);
        diskIsShort = now;
        log.diskIsShort(now);
    }

    CommittedLog log() {
        return log;
    }

    /** The checksums of the newest snapshot's tables. */
    public SnapshotChecksums checksums() {
        return archive.checksums();
    }

    public Figures last() {
        SnapshotArchive.Stored latest = archive.latest();
        Times times = last;
        return new Figures(
                latest == null ? 0 : latest.position().getIndex(), times.durationMicros(), times.pauseMicros());
    }

    /**
     * Takes a final snapshot if the next start would otherwise replay much of the log. Call it while the state is open.
     *
     * <p>The log since the previous snapshot is kept, so that a shutdown does not force lagging members to receive a
     * snapshot.
     */
    @Override
    public void close() throws InterruptedException {
        thread.execute(() -> takeIfDue(true));
        thread.shutdown();
        if (!thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("A snapshot is still being written; it will not count.");
            thread.shutdownNow();
        }
    }

    private void check() {
        checkDamage();
        if (repair.needsLog()) {
            return;
        }
        try {
            releaseRetainedLog();
            machine.keptTables().deleteUpTo(machine.getLastAppliedTermIndex().getIndex());
        } catch (IOException | RuntimeException | Error e) {
            LOG.warn("Files that are no longer needed could not be deleted; this will be retried: {}", e.toString());
        }
        if (!isPaused()) {
            takeIfDue(false);
        }
    }

    private void checkDamage() {
        try {
            if (!repair.needsLog() || isPaused()) {
                return;
            }
            repair.check();
        } catch (IOException | RuntimeException | Error e) {
            pause();
            observer.snapshotFailed();
            LOG.warn("The repair of the damaged store could not be prepared; this will be retried: {}", e.toString());
        }
    }

    private void pause() {
        pausedUntilNanos = System.nanoTime() + DAMAGE_PAUSE_NANOS;
    }

    private boolean isPaused() {
        return System.nanoTime() - pausedUntilNanos < 0;
    }

    private void releaseRetainedLog() {
        boolean isShort = diskIsShort;
        SnapshotArchive.Stored latest = archive.latest();
        if (isShort && !diskWasShort && latest != null && archive.checksums().areVerified()) {
            // Includes what an earlier process has retained. An unverified snapshot does not replace any log.
            dropLog(latest.position().getIndex());
        } else if (droppedIndex < replacedIndex && System.nanoTime() - retainedCheckNanos >= RETAINED_CHECK_NANOS) {
            dropUnneededLog();
        }
        diskWasShort = isShort;
    }

    private void takeIfDue(boolean stopping) {
        int part = stopping ? LAST_PART : 1;
        try {
            SnapshotArchive.Stored latest = archive.latest();
            long since = machine.getLastAppliedTermIndex().getIndex()
                    - (latest == null ? -1 : latest.position().getIndex());
            long bytesMax = spaceIsShort
                    ? Math.min(config.log().segmentBytes(), config.snapshots().logBytes())
                    : config.snapshots().logBytes();
            if (machine.mustReplace(latest)
                    || since >= config.snapshots().entries() / part
                    || machine.logBytesSinceSnapshot() >= bytesMax / part) {
                long index = take(stopping);
                LOG.info(
                        "Took a snapshot at index {} in {} ms; applying paused for {} us.",
                        index,
                        last.durationMicros() / 1000,
                        last.pauseMicros());
            }
        } catch (IOException | RuntimeException | Error e) {
            // The next check retries, and the log is kept until a snapshot succeeds.
            observer.snapshotFailed();
            LOG.warn("No snapshot could be taken: {}", e.toString());
        }
    }

    /** Returns the index that the newest snapshot holds. */
    private long take(boolean stopping) throws IOException {
        long start = System.nanoTime();
        ReplicatedState state = live.get();
        long applied = state.applied().index();
        // An entry that is being applied is in the state before it is in Ratis' position.
        if (machine.getLastAppliedTermIndex().getIndex() + 1 < applied) {
            throw new NotAppendedException(
                    NotAppendedException.Reason.UNAVAILABLE, "this member is still replaying its log");
        }
        SnapshotArchive.Stored latest = archive.latest();
        if (latest != null && latest.position().getIndex() >= applied && !machine.mustReplace(latest)) {
            return latest.position().getIndex();
        }
        if (repair.needsLog()) {
            throw new IOException(
                    "the store is damaged: " + state.damage().found().orElse(""));
        }
        long bytes = machine.logBytesSinceSnapshot();
        state.flush();
        Path tmp = archive.temporary();
        long pauseStart = System.nanoTime();
        LogPosition at = state.checkpoint(tmp).position();
        long pauseEnd = System.nanoTime();
        // If this fails, the log is kept and the snapshot is tried again.
        machine.storeConfigurationUpTo(at.index());
        publish(state, tmp, at);
        machine.forgetLogBytes(bytes);
        boolean logStays = stopping && !spaceIsShort;
        dropReplaced(
                !logStays ? at.index() : latest == null ? -1 : latest.position().getIndex());
        last = new Times((System.nanoTime() - start) / 1000, (pauseEnd - pauseStart) / 1000);
        observer.snapshotTaken(at.index(), last.durationMicros(), last.pauseMicros());
        return at.index();
    }

    private void publish(ReplicatedState state, Path checkpoint, LogPosition at) throws IOException {
        // Damage that is already in the latest snapshot, and that the log cannot repair, must not make the log grow.
        boolean beyondRepair = repair.isBeyondRepair(state);
        if (!beyondRepair && !archive.checksums().areVerified()) {
            LOG.info("This snapshot reads all tables once, because their blocks have not been verified yet.");
        }
        try {
            StoreFiles.verifyTableList(checkpoint);
            archive.publish(checkpoint, at.term(), at.index(), machine.termsUpTo(at), !beyondRepair);
        } catch (DamagedFileException e) {
            state.damage().report(String.valueOf(e.getMessage()));
            if (beyondRepair) {
                pause();
            }
            throw e;
        }
    }

    /** @param upTo the log behind this entry is no longer needed */
    private void dropReplaced(long upTo) throws IOException {
        archive.deleteOlder();
        dropLog(upTo);
    }

    private void dropLog(long upTo) {
        // The configuration may have been in that part of the log only.
        machine.syncNames();
        replacedIndex = logTail.replaced(upTo, machine.getLastAppliedTermIndex().getIndex());
        dropUnneededLog();
    }

    private void dropUnneededLog() {
        retainedCheckNanos = System.nanoTime();
        long droppable = logTail.droppable(
                replacedIndex,
                machine.getLastAppliedTermIndex().getIndex(),
                new AbsentVoters.Position(
                        log.start(), last().index(), archive.latestBytes(), log.commitsOfOtherVoters()));
        ReplicatedState state = live.orNull();
        if (state != null) {
            long retained = replacedIndex - Math.max(droppable, log.start());
            state.leaveRoomForLog(Math.max(0, retained) * MemoryPlan.ENTRY_BYTES);
        }
        if (droppable != droppedIndex) {
            log.purge(droppable);
            droppedIndex = droppable;
        }
    }
}
