package io.ratiskv.server.raft.disk;

import io.ratiskv.protocol.platform.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the entries of one directory durable: which files exist, and which file each name refers to. Ratis 3.3.1 syncs
 * the files of its log, its term and vote, and its configuration, but never their directory. After a power failure, a
 * synced file could therefore be missing or have its earlier content.
 *
 * <p>While nothing is created, renamed or deleted, a call only reads the directory's modification time.
 *
 * <p>Thread: any. Syncs overlap, because one that is in progress may not cover the change of the next caller.
 */
public final class DurableNames {
    /** Longest time for which a file system may give two changes the same time. */
    private static final long CLOCK_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** The same where times are whole seconds: ext3, ext4 with small inodes, HFS+, some NFS. */
    private static final long COARSE_CLOCK_TICK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Path directory;
    private final Sync sync;
    private final LongSupplier nanoTime;

    /** Has at most one task for the log and one for each write of the term. Idle threads end. */
    private final Executor background = Executors.newCachedThreadPool(Threads.named("log-names"));

    private volatile @Nullable FileTime durable;
    private @Nullable FileTime seen;
    private long seenAtNanos;

    /** How a directory is synced. */
    @FunctionalInterface
    interface Sync {
        void sync(Path directory) throws IOException;
    }

    public DurableNames(Path directory) {
        this(directory, DurableFiles::syncDirectory, System::nanoTime);
    }

    DurableNames(Path directory, Sync sync, LongSupplier nanoTime) {
        this.directory = directory;
        this.sync = sync;
        this.nanoTime = nanoTime;
    }

    /** Returns once every change up to now is durable. */
    public void sync() throws IOException {
        if (hasChanged()) {
            syncChanged();
        }
    }

    /** Starts {@link #sync} on another thread, if anything has changed. The result fails with the disk's error. */
    public CompletableFuture<Void> syncInBackground() {
        try {
            if (!hasChanged()) {
                return CompletableFuture.completedFuture(null);
            }
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        syncChanged();
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                background);
    }

    private boolean hasChanged() throws IOException {
        return !Files.getLastModifiedTime(directory).equals(durable);
    }

    private void syncChanged() throws IOException {
        FileTime changed = Files.getLastModifiedTime(directory);
        boolean isFinal = isInThePast(changed);
        sync.sync(directory);
        if (isFinal) {
            durable = changed;
        }
    }

    /** Whether no further change can get this modification time. */
    private synchronized boolean isInThePast(FileTime changed) {
        long now = nanoTime.getAsLong();
        if (!changed.equals(seen)) {
            seen = changed;
            seenAtNanos = now;
        }
        return now - seenAtNanos >= tickNanos(changed);
    }

    private static long tickNanos(FileTime changed) {
        return changed.to(TimeUnit.NANOSECONDS) % TimeUnit.SECONDS.toNanos(1) == 0
                ? COARSE_CLOCK_TICK_NANOS
                : CLOCK_TICK_NANOS;
    }
}
