package io.ratiskv.server.runtime;

import io.ratiskv.protocol.platform.Platform;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Creates a class data sharing (CDS) archive of the classes that this member has loaded, which halves the CPU time of
 * later starts. It runs at the end of a graceful shutdown. The JVM checks that an archive matches its version, options
 * and jars, and ignores it otherwise, so an outdated archive only costs time.
 *
 * <p>A truncated archive, however, would crash every start. The file is therefore named {@code NAME-BYTES.jsa}. A
 * launcher chooses NAME, which starts with {@code member-}, and passes it as {@code -Dratiskv.class-archive}. If a file
 * with that name and exactly that size exists, the launcher passes it as {@code -XX:SharedArchiveFile}. Otherwise it
 * passes {@code -XX:+RecordDynamicDumpInfo}, which makes this class create the file.
 */
public final class ClassArchive {
    private static final String RECORDED = "-XX:+RecordDynamicDumpInfo";

    /** Set by launchers that wait for the archive with their own timeout, and want it even on a busy machine. */
    private static final String IGNORE_LOAD = "-Dratiskv.class-archive.ignore-load=true";

    /** The number of newest files to retain, including those of other options or installations and unfinished ones. */
    private static final int KEPT = 4;

    /** Three times the size of an archive. If the disk fills up, the JVM exits with an error. */
    private static final long FREE_BYTES_MIN = 200_000_000;

    /** On a busier machine, writing an archive takes minutes instead of seconds, and cannot be interrupted. */
    private static final double LOAD_MAX = 2;

    private final Path directory;
    private final Path name;
    private final List<String> javaOptions;

    /** Writes the loaded classes to a file. */
    @FunctionalInterface
    interface Dump {
        void to(Path file) throws JMException;
    }

    /**
     * @param freeBytes the free disk space
     * @param load the load average per processor; negative if it is unknown
     */
    record Machine(long freeBytes, double load) {}

    /** @param javaOptions the options with which this JVM was started */
    public ClassArchive(Path name, List<String> javaOptions) {
        this.name = name.toAbsolutePath();
        this.directory = Objects.requireNonNull(this.name.getParent());
        this.javaOptions = javaOptions;
    }

    /**
     * Creates the archive if the launcher asked for one. This takes a second or two, and the JVM prints a message.
     *
     * @return why no archive was created; empty if it was created or not requested
     */
    public Optional<String> make() {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        Machine machine = new Machine(
                directory.toFile().getUsableSpace(), load / Runtime.getRuntime().availableProcessors());
        return make(machine, ClassArchive::dump);
    }

    Optional<String> make(Machine machine, Dump dump) {
        if (!javaOptions.contains(RECORDED)) {
            return Optional.empty();
        }
        if (machine.load() > LOAD_MAX && !javaOptions.contains(IGNORE_LOAD)) {
            return Optional.of(notKept("the machine is busy"));
        }
        if (machine.freeBytes() < FREE_BYTES_MIN) {
            return Optional.of(notKept("the disk is nearly full"));
        }
        try {
            Path draft = name.resolveSibling(
                    name.getFileName() + "." + ProcessHandle.current().pid());
            dump.to(draft);
            sync(draft);
            Files.move(
                    draft,
                    name.resolveSibling(name.getFileName() + "-" + Files.size(draft) + ".jsa"),
                    StandardCopyOption.ATOMIC_MOVE);
            Platform.CURRENT.syncDirectory(directory);
            removeOldest();
            return Optional.empty();
        } catch (JMException | IOException | RuntimeException e) {
            return Optional.of(notKept(e.toString()));
        }
    }

    private String notKept(String reason) {
        return "No class archive was created in " + directory + ", so the next start takes up to twice as"
                + " long as it would with one: " + reason;
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private void removeOldest() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            List<Path> oldest = all.filter(file -> file.getFileName().toString().startsWith("member-"))
                    .sorted(Comparator.comparingLong(
                                    (Path file) -> file.toFile().lastModified())
                            .reversed())
                    .skip(KEPT)
                    .toList();
            for (Path file : oldest) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static void dump(Path to) throws JMException {
        ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "vmCds",
                        new Object[] {new String[] {"dynamic_dump", to.toString()}},
                        new String[] {String[].class.getName()});
    }
}
