package io.ratiskv.jepsen.money;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Holds one thread of a service at a named step, so that the run can inject a fault exactly there. The run and the
 * service communicate through files in the service's directory: the first thread that reaches the step renames the
 * breakpoint's file, and waits until the run deletes it.
 *
 * @param step see {@link NamedStep#at}
 */
record Breakpoint(Path directory, String step) {
    private static final Duration HOLD_MAX = Duration.ofSeconds(30);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private Path set() {
        return directory.resolve("break-" + step);
    }

    private Path hit() {
        return directory.resolve("held-" + step);
    }

    /** Makes the next thread stop that reaches the step, and releases a thread that is held there. */
    void arm() throws IOException {
        release();
        Files.writeString(set(), "");
    }

    boolean isHit() {
        return Files.exists(hit());
    }

    void release() throws IOException {
        Files.deleteIfExists(hit());
    }

    /** Called by the service at the step. Returns immediately unless the breakpoint is armed. */
    void pass() {
        if (!Files.exists(set())) {
            return;
        }
        try {
            Files.move(set(), hit(), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException anotherThreadWasFirst) {
            return;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        long begun = System.nanoTime();
        while (isHit() && System.nanoTime() - begun < HOLD_MAX.toNanos()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
