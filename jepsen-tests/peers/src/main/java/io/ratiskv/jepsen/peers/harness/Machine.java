package io.ratiskv.jepsen.peers.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Describes the machine that the benchmarks run on. */
public final class Machine {
    private static final Set<String> MEMORY_FILE_SYSTEMS = Set.of("tmpfs", "ramfs");

    private Machine() {}

    /** Returns the hardware, the file system of this directory, the operating system and the JDK. */
    public static String describe(Path data) {
        return String.join(
                ", ",
                Runtime.getRuntime().availableProcessors() + " cores",
                processor(),
                field("/proc/meminfo", "MemTotal")
                        .map(kib -> Math.round(Long.parseLong(kib.replaceAll("\\D", "")) / 1024.0 / 1024) + " GiB")
                        .orElse("unknown memory"),
                fileSystem(data),
                System.getProperty("os.name") + " " + System.getProperty("os.version"),
                System.getProperty("java.vm.name") + " " + System.getProperty("java.vm.version"));
    }

    /** Virtual machines give processors of different generations the same name, so this adds the model's numbers. */
    private static String processor() {
        return field("/proc/cpuinfo", "model name").orElse("unknown CPU")
                + field("/proc/cpuinfo", "cpu family")
                        .flatMap(family -> field("/proc/cpuinfo", "model\t")
                                .map(model -> " (family " + family + ", model " + model + ")"))
                        .orElse("");
    }

    private static Optional<String> field(String file, String name) {
        try (Stream<String> lines = Files.lines(Path.of(file))) {
            return lines.filter(line -> line.startsWith(name))
                    .findFirst()
                    .map(line -> line.substring(line.indexOf(':') + 1).strip());
        } catch (IOException e) {
            // Only Linux has these files. The report shows the value as unknown.
            return Optional.empty();
        }
    }

    private static String fileSystem(Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Throws an {@link IllegalArgumentException} if the directory is on an in-memory file system.
     *
     * @param option the option that chooses the directory
     */
    public static void requireDisk(Path directory, String option) {
        String type = fileSystem(directory);
        if (MEMORY_FILE_SYSTEMS.contains(type)) {
            throw new IllegalArgumentException(directory + " is on " + type + ", where fsync costs nothing. Use "
                    + option + " to choose a directory on a disk.");
        }
    }
}
