package io.ratiskv.jepsen.peers.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Limits the memory of processes, including their page cache, with a control group for each. Memory that a process has
 * allocated before does not count. Close it after the processes have ended. Not thread-safe.
 */
public final class MemoryLimits implements AutoCloseable {
    private static final Path VERSION_1 = Path.of("/sys/fs/cgroup/memory");
    private static final boolean IS_VERSION_1 = Files.exists(VERSION_1.resolve("memory.limit_in_bytes"));
    private static final Path ROOT = IS_VERSION_1 ? VERSION_1 : Path.of("/sys/fs/cgroup");

    private final List<Path> groups = new ArrayList<>();

    /** Returns why this machine cannot limit a process, or empty if it can. */
    public static Optional<String> unavailable() {
        return Files.isWritable(ROOT) && Files.exists(ROOT.resolve("memory.stat"))
                ? Optional.empty()
                : Optional.of("no control group can be created in " + ROOT);
    }

    /** Gives each of the processes this limit. */
    public void confine(List<Long> pids, int mebibytes) throws IOException {
        for (long pid : pids) {
            Path group = Files.createDirectory(ROOT.resolve("ratis-kv-memory-" + pid));
            groups.add(group);
            Files.writeString(group.resolve(IS_VERSION_1 ? "memory.limit_in_bytes" : "memory.max"), mebibytes + "M");
            Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
        }
    }

    @Override
    public void close() throws IOException {
        for (Path group : groups) {
            Files.delete(group);
        }
    }
}
