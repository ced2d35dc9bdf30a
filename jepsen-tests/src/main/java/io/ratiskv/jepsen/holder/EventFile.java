package io.ratiskv.jepsen.holder;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Logs a holder's calls to a file, with one line for each invocation and completion: the call's number, the time in
 * nanoseconds, and further fields. Each line is written immediately, so the holder may be killed at any time.
 *
 * <p>Thread-safe.
 */
public final class EventFile implements AutoCloseable {
    private final BufferedWriter out;
    private final AtomicLong calls = new AtomicLong();

    /**
     * One line.
     *
     * @param call the number of the call
     * @param begin true for an invocation, false for a completion
     * @param nanos the time
     * @param words the fields
     */
    public record Line(long call, boolean begin, long nanos, List<String> words) {}

    public EventFile(Path file) {
        try {
            out = Files.newBufferedWriter(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Records an invocation and returns the call's number. */
    public long begin(String... words) {
        long call = calls.incrementAndGet();
        write(call, "+", words);
        return call;
    }

    public void end(long call, String... words) {
        write(call, "-", words);
    }

    // The time is taken outside the lock: before the action for an invocation, and after it for a completion.
    private void write(long call, String what, String... words) {
        String line = call + " " + what + " " + System.nanoTime() + " " + String.join(" ", words) + "\n";
        synchronized (this) {
            try {
                out.write(line);
                out.flush();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Reads the lines written so far, except an incomplete last line. */
    public static List<Line> read(Path file) {
        if (!Files.exists(file)) {
            return List.of();
        }
        try {
            String text = Files.readString(file);
            List<Line> lines = new ArrayList<>();
            for (String line : text.substring(0, text.lastIndexOf('\n') + 1).split("\n")) {
                if (!line.isEmpty()) {
                    List<String> words = List.of(line.split(" "));
                    lines.add(new Line(
                            Long.parseLong(words.get(0)),
                            words.get(1).equals("+"),
                            Long.parseLong(words.get(2)),
                            words.subList(3, words.size())));
                }
            }
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        out.close();
    }
}
