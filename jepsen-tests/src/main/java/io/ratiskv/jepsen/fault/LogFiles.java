package io.ratiskv.jepsen.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Reads and damages the Raft log in a member's data directory, with knowledge of its files. Thread-safe. */
public final class LogFiles {
    private LogFiles() {}

    /** Returns the index that the member has recorded as committed, or -1. The member may be running. */
    public static long committed(Path dataDirectory) {
        try (var groups = Files.list(dataDirectory.resolve("raft"))) {
            Path file = groups.findFirst().orElseThrow().resolve("committed");
            byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
            return bytes.length < 2 * Long.BYTES ? -1 : ByteBuffer.wrap(bytes).getLong(Long.BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Destroys the log of a stopped member from the last occurrence of a text on, as a disk that loses writes does. */
    public static void loseFrom(Path dataDirectory, String text) {
        List<Path> newestFirst = FileDamage.find(dataDirectory.resolve("raft"), "log_.*").stream()
                .sorted(Comparator.comparingLong(LogFiles::firstIndex).reversed())
                .toList();
        try {
            for (Path segment : newestFirst) {
                byte[] bytes = Files.readAllBytes(segment);
                int at = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf(text);
                if (at >= 0) {
                    Arrays.fill(bytes, at, bytes.length, (byte) 0);
                    Files.write(segment, bytes);
                    return;
                }
                Files.delete(segment);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        throw new IllegalStateException("the log in " + dataDirectory + " did not contain '" + text + "'");
    }

    private static long firstIndex(Path segment) {
        return Long.parseLong(segment.getFileName().toString().replaceAll("\\D+(\\d+).*", "$1"));
    }
}
