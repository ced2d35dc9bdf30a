package io.ratiskv.cli.local;

import io.ratiskv.protocol.platform.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Checks whether a process is running. The process need not be a child of this one. */
final class Processes {
    private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

    private Processes() {}

    static boolean isAlive(ProcessHandle process) {
        return process.isAlive()
                && !(Platform.CURRENT.hasKernelFiles() && isZombie(Path.of("/proc", Long.toString(process.pid()))));
    }

    /** Waits for the process to exit and returns whether it did so in time. */
    static boolean awaitExit(ProcessHandle process, Duration time) {
        long deadline = System.nanoTime() + time.toNanos();
        while (isAlive(process)) {
            if (System.nanoTime() > deadline || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    /**
     * Returns the start time of a process as ticks since boot plus the boot ID, which is unaffected by changes of the
     * wall clock. Empty if the kernel does not report it.
     */
    static Optional<String> start(long pid) {
        if (!Platform.CURRENT.hasKernelFiles()) {
            return Optional.empty();
        }
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            // 'state' is field 3 and 'starttime' field 22. They follow the command, which may contain any character.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return Optional.of(fields[22 - 3] + "@"
                    + Files.readString(Path.of("/proc/sys/kernel/random/boot_id"))
                            .strip());
        } catch (IOException noProcFileSystemOrGone) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether a process has exited but has not been reaped, as in a container without an init process. Java
     * considers such a process alive forever. While some of its threads are still exiting, it holds its files and is
     * not yet a zombie.
     *
     * @param process its directory in {@code /proc}
     */
    static boolean isZombie(Path process) {
        try (Stream<Path> threads = Files.list(process.resolve("task"))) {
            String stat = Files.readString(process.resolve("stat"));
            // The format is "pid (command) state …", and the command may contain any character.
            return stat.startsWith("Z", stat.lastIndexOf(')') + 2) && threads.count() <= 1;
        } catch (IOException | UncheckedIOException noProcFileSystemOrGone) {
            return false;
        }
    }
}
