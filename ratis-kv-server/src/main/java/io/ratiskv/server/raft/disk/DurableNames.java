package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the entries of one directory durable: which files exist, and which file each name refers to. Ratis 3.3.0 syncs
 * the files of its log, its term and vote, and its configuration, but never their directory. After a power failure, a
 * synced file could therefore be missing or have its earlier content.
 *
 * <p>While nothing is created, renamed or deleted, a call only reads the directory's modification time.
 *
 * <p>Thread: any. A caller waits for a sync that is already in progress.
 */
public final class DurableNames {
    /** Longest time for which a file system may give two changes the same time. */
    private static final long CLOCK_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** The same where times are whole seconds: ext3, ext4 with small inodes, HFS+, some NFS. */
    private static final long COARSE_CLOCK_TICK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Path directory;
    private final Sync sync;
    private final LongSupplier nanoTime;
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
        if (!Files.getLastModifiedTime(directory).equals(durable)) {
            syncChanged();
        }
    }

    private synchronized void syncChanged() throws IOException {
        FileTime changed = Files.getLastModifiedTime(directory);
        if (changed.equals(durable)) {
            return;
        }
        long now = nanoTime.getAsLong();
        if (!changed.equals(seen)) {
            seen = changed;
            seenAtNanos = now;
        }
        sync.sync(directory);
        if (now - seenAtNanos >= tickNanos(changed)) {
            durable = changed;
        }
    }

    private static long tickNanos(FileTime changed) {
        return changed.to(TimeUnit.NANOSECONDS) % TimeUnit.SECONDS.toNanos(1) == 0
                ? COARSE_CLOCK_TICK_NANOS
                : CLOCK_TICK_NANOS;
    }
}
