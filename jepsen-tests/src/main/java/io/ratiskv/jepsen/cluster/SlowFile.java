package io.ratiskv.jepsen.cluster;

import io.ratiskv.jepsen.fault.Commands;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Makes a file slow to read by replacing it with a named pipe. Each reader gets a new pipe, which is filled after a
 * delay. Two simultaneous readers may share a pipe; one of them then reads nothing, as when a DNS query is lost.
 *
 * <p>Serves readers on its own threads. Only one thread may call its methods.
 */
final class SlowFile implements AutoCloseable {
    private final Path file;
    private final Duration each;
    private final Supplier<String> text;
    private final AtomicLong served = new AtomicLong();
    private final Thread thread;
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread own = new Thread(task, "slow-names");
        own.setDaemon(true);
        return own;
    });
    private volatile boolean closed;
    private volatile Path pipe;
    private int pipes;

    private SlowFile(Path file, Duration each, Supplier<String> text) {
        this.file = file;
        this.each = each;
        this.text = text;
        this.pipe = nextPipe();
        this.thread = new Thread(this::serve, "slow-names-" + file.getFileName());
        thread.setDaemon(true);
    }

    /** Replaces the file. Each reader then waits this long and receives the text as of the end of the wait. */
    static SlowFile inPlaceOf(Path file, Duration each, Supplier<String> text) {
        SlowFile slow = new SlowFile(file, each, text);
        slow.thread.start();
        return slow;
    }

    /** Readers so far. */
    long served() {
        return served.get();
    }

    private void serve() {
        while (!closed) {
            try {
                Path current = pipe;
                // Blocks until a reader opens the pipe.
                FileOutputStream out = new FileOutputStream(current.toFile());
                if (closed) {
                    out.close();
                    return;
                }
                pipe = nextPipe();
                served.incrementAndGet();
                clock.schedule(() -> answer(current, out), each.toMillis(), TimeUnit.MILLISECONDS);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void answer(Path read, FileOutputStream out) {
        try (out) {
            out.write(text.get().getBytes(StandardCharsets.UTF_8));
        } catch (IOException gone) {
            // The reader was killed while it waited.
        } finally {
            delete(read);
        }
    }

    private Path nextPipe() {
        Path next = file.resolveSibling(file.getFileName() + ".pipe-" + pipes++);
        Path link = file.resolveSibling(file.getFileName() + ".link");
        delete(next);
        Commands.run(List.of("mkfifo", next.toString()));
        try {
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, next.toAbsolutePath());
            Files.move(link, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return next;
    }

    private static void delete(Path old) {
        try {
            Files.deleteIfExists(old);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waiting readers still receive their text. The file is then a dangling link until the caller rewrites it. */
    @Override
    public void close() {
        closed = true;
        // Opening a pipe for reading and writing does not block, and releases the thread that waits for a reader.
        try (RandomAccessFile release = new RandomAccessFile(pipe.toFile(), "rw")) {
            thread.join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            delete(pipe);
            clock.shutdown();
        }
    }
}
