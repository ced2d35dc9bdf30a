package io.ratiskv.server.audit;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Writes audit lines to a bounded set of rotating files: {@code audit.jsonl}, then {@code audit.1.jsonl} and so on for
 * older lines. No file stays open, so an operator may move or delete them at any time.
 *
 * <p>Not thread-safe.
 */
final class AuditFiles {
    static final int FILES_MAX = 8;
    static final long FILE_BYTES_MAX = 16 << 20;

    private final Path directory;
    private final String name;
    private final long fileBytesMax;

    AuditFiles(Path directory, long fileBytesMax) {
        this(directory, "audit", fileBytesMax);
    }

    private AuditFiles(Path directory, String name, long fileBytesMax) {
        this.directory = directory;
        this.name = name;
        this.fileBytesMax = fileBytesMax;
    }

    /** Returns a second set of files of the same size in the same directory, named {@code refused}. */
    AuditFiles ofRefused() {
        return new AuditFiles(directory, "refused", fileBytesMax);
    }

    /** @param lines the lines, each with its line terminator */
    void append(List<String> lines) throws IOException {
        Files.createDirectories(directory);
        int written = 0;
        while (written < lines.size()) {
            written = fill(lines, written);
            if (written < lines.size()) {
                makePlace();
            }
        }
    }

    /** Appends lines until the current file is full, and returns how many of the lines have been written so far. */
    private int fill(List<String> lines, int from) throws IOException {
        Path newest = file(0);
        long bytes = Files.exists(newest) ? Files.size(newest) : 0;
        int next = from;
        try (OutputStream out = new BufferedOutputStream(
                Files.newOutputStream(newest, StandardOpenOption.CREATE, StandardOpenOption.APPEND))) {
            while (next < lines.size()) {
                byte[] line = lines.get(next).getBytes(StandardCharsets.UTF_8);
                if (bytes > 0 && bytes + line.length > fileBytesMax) {
                    break;
                }
                out.write(line);
                bytes += line.length;
                next++;
            }
        }
        return next;
    }

    private void makePlace() throws IOException {
        for (int i = FILES_MAX - 1; i > 0; i--) {
            if (Files.exists(file(i - 1))) {
                Files.move(file(i - 1), file(i), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private Path file(int age) {
        return directory.resolve(age == 0 ? name + ".jsonl" : name + "." + age + ".jsonl");
    }
}
