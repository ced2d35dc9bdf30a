package io.ratiskv.server.restore;

import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.NewMemberDisk;
import io.ratiskv.server.restore.RestoreRefused.Reason;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Locks the target directories for the duration of a restore. Otherwise a member could start on one of them with an
 * empty disk, and the restore would then overwrite its data.
 *
 * <p>Thread: one.
 */
final class DirectoryLocks implements AutoCloseable {
    private final Deque<Closeable> locks = new ArrayDeque<>();

    private DirectoryLocks() {}

    /** All of them or none. */
    static DirectoryLocks all(List<NewMemberDisk> disks) throws IOException, RestoreRefused {
        DirectoryLocks held = new DirectoryLocks();
        for (NewMemberDisk disk : disks) {
            try {
                held.locks.push(disk.hold());
            } catch (DataDirectoryException taken) {
                held.close();
                throw inUse(disk);
            } catch (IOException e) {
                held.close();
                throw e;
            }
        }
        return held;
    }

    static RestoreRefused inUse(NewMemberDisk disk) {
        return new RestoreRefused(
                Reason.IN_USE,
                disk.root()
                        + " is in use by a running member, or by another restore: a restore never goes over a live one."
                        + " Restore into an empty directory, for a new cluster");
    }

    @Override
    public void close() throws IOException {
        IOException failure = null;
        while (!locks.isEmpty()) {
            try {
                locks.pop().close();
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
