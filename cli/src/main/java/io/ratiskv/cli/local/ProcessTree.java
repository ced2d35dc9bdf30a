package io.ratiskv.cli.local;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks and signals a program and its descendants. A process cannot be found after its parent has exited, so every
 * process seen once is remembered. Processes that a program leaves behind when it exits on its own are not tracked.
 * Thread-safe.
 */
public final class ProcessTree {
    /** After SIGKILL, only a process blocked in the kernel takes longer, and it will not run user code again. */
    private static final Duration KILLED = Duration.ofSeconds(2);

    private final ProcessHandle root;
    private final Set<ProcessHandle> seen = new LinkedHashSet<>();

    public ProcessTree(Process root) {
        this.root = root.toHandle();
    }

    /** Sends SIGTERM to all processes. */
    public void terminate() {
        discover().forEach(ProcessHandle::destroy);
    }

    /** Sends SIGKILL to all processes. */
    public void kill() {
        discover().forEach(ProcessHandle::destroyForcibly);
    }

    /** Waits for the processes to exit, and kills them after {@code grace}. */
    public void awaitEnd(Duration grace) {
        if (!awaitExit(grace)) {
            kill();
            awaitExit(KILLED);
        }
    }

    private boolean awaitExit(Duration time) {
        long deadline = System.nanoTime() + time.toNanos();
        for (ProcessHandle process : discover()) {
            Duration left = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
            if (!Processes.awaitExit(process, left)) {
                return false;
            }
        }
        return true;
    }

    private synchronized List<ProcessHandle> discover() {
        seen.add(root);
        List<ProcessHandle> more =
                seen.stream().flatMap(ProcessTree::descendants).toList();
        seen.addAll(more);
        return List.copyOf(seen);
    }

    private static Stream<ProcessHandle> descendants(ProcessHandle process) {
        return process.isAlive() ? process.descendants() : Stream.empty();
    }
}
