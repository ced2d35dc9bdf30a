package io.ratiskv.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates the data directories of test clusters: on an in-memory file system if there is one with enough space, and
 * otherwise in the directory for temporary files. It also deletes the directories that killed JVMs have left behind.
 */
final class DataDirectories {
    private static final Path MEMORY = Path.of("/dev/shm");

    /** Containers often provide less, and members reject writes before the file system is full. */
    private static final long MEMORY_BYTES_MIN = 1L << 30;

    private static final String PREFIX = "ratis-kv-junit-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d+)-.*");

    private DataDirectories() {}

    static Path create() {
        try {
            Path root = root();
            sweep(root);
            return Files.createTempDirectory(
                    root, PREFIX + ProcessHandle.current().pid() + "-");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a directory for the data of a test", e);
        }
    }

    /**
     * Leaves files that cannot be deleted to the next sweep, because a process that was just killed may still be
     * writing.
     */
    static void delete(Path directory) {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : (Iterable<Path>) tree.sorted(Comparator.reverseOrder())::iterator) {
                Files.deleteIfExists(path);
            }
        } catch (IOException | UncheckedIOException inUse) {
            return;
        }
    }

    private static Path root() throws IOException {
        boolean inMemory =
                Files.isWritable(MEMORY) && Files.getFileStore(MEMORY).getUsableSpace() >= MEMORY_BYTES_MIN;
        return inMemory ? MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
    }

    private static void sweep(Path root) throws IOException {
        try (Stream<Path> all = Files.list(root)) {
            all.filter(DataDirectories::isOfTheDead).forEach(DataDirectories::delete);
        }
    }

    private static boolean isOfTheDead(Path directory) {
        Matcher name = NAME.matcher(directory.getFileName().toString());
        return name.matches() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty();
    }
}
