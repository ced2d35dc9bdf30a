package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Syncs the existing files of the Raft log before Ratis opens it.
 *
 * <p>A crash between write and fsync leaves entries only in the kernel's page cache. The next process reads them from
 * the file and counts them as stored, so the leader may commit on that basis. Ratis, however, continues in a new
 * segment and never syncs the old one again. A power failure soon afterwards would lose acknowledged entries, and leave
 * a gap that prevents the member from starting.
 */
public final class LogDurability {
    // Ratis' layout: <group>/current/{log_…,raft-meta…}; snapshots, elsewhere, are synced when they are made.
    private static final int DEPTH = 3;

    private LogDurability() {}

    /** Syncs every file of the log and of Raft's own state, and the directories that name them. */
    public static void ensure(Path raftDirectory) throws IOException {
        List<Path> files;
        try (Stream<Path> tree = Files.walk(raftDirectory, DEPTH)) {
            files = tree.filter(Files::isRegularFile)
                    .filter(file -> file.getFileName().toString().matches("(log_|raft-meta).*"))
                    .toList();
        }
        for (Path file : files) {
            DurableFiles.syncFile(file);
        }
        for (Path directory : files.stream().map(Path::getParent).distinct().toList()) {
            DurableFiles.syncDirectory(directory);
        }
    }
}
