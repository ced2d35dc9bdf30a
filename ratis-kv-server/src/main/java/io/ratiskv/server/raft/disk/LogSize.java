package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the size of the Raft log on disk. Thread: any. */
public final class LogSize {
    private static final Logger LOG = LoggerFactory.getLogger(LogSize.class);
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_\\d+|\\d+-(\\d+))");

    private final Path current;

    /** @param current Ratis' directory of segments */
    public LogSize(Path current) {
        this.current = current;
    }

    /** Bytes of the segments from the one that holds this entry on. */
    public long from(long index) {
        try (Stream<Path> files = Files.list(current)) {
            return files.filter(file -> reaches(file, index))
                    // 0 if it was dropped meanwhile.
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("The size of the log in {} cannot be read: {}", current, e.toString());
            return 0;
        }
    }

    private static boolean reaches(Path file, long index) {
        Matcher name = SEGMENT.matcher(file.getFileName().toString());
        return name.matches() && (name.group(1) == null || Long.parseLong(name.group(1)) >= index);
    }
}
