package io.ratiskv.jepsen.system;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Halves the processor time that JVMs take to start. The first processes of a class path list the classes that they
 * load, and later ones map an archive of those. Runs share the archives. Only the thread of the test calls it.
 */
final class ClassArchives {
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final Path DIRECTORY = Path.of("target", "class-archives").toAbsolutePath();

    /** The class paths without an archive, by the directory that has their processes' lists. */
    private static final Map<Path, String> RECORDING = new HashMap<>();

    private ClassArchives() {}

    /** Returns the options for a frugal JVM with this class path, which must consist of jars. */
    static List<String> options(String classPath) {
        Path archive = archive(classPath);
        String classes = "-XX:SharedArchiveFile=" + archive;
        if (!Files.exists(archive)) {
            Path lists = Path.of(archive + "." + ProcessHandle.current().pid());
            TextFiles.write(lists.resolve("none.classes"), "");
            RECORDING.put(lists, classPath);
            classes = "-XX:DumpLoadedClassList=" + lists.resolve("%p.classes");
        }
        return List.of("-XX:TieredStopAtLevel=1", "-XX:-UseParallelGC", "-XX:+UseSerialGC", "-Xms32m", classes);
    }

    /** Creates the missing archives. Call it when the processes have done their typical work. */
    static void create() {
        RECORDING.forEach((lists, classPath) -> {
            // A concurrent run may be creating the same one.
            try (FileChannel file = FileChannel.open(DIRECTORY.resolve("lock"), CREATE, WRITE);
                    FileLock lock = file.lock()) {
                if (!Files.exists(archive(classPath))) {
                    dump(lists, classPath);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        RECORDING.clear();
    }

    private static void dump(Path lists, String classPath) {
        List<String> classes = Directories.files(lists).stream()
                .filter(file -> file.toString().endsWith(".classes"))
                .map(TextFiles::read)
                // The last line of a running process may be incomplete.
                .flatMap(text -> text.substring(0, text.lastIndexOf('\n') + 1).lines())
                .map(line -> line.replaceFirst(" id: \\d+$", ""))
                .distinct()
                .toList();
        Path list = TextFiles.write(lists.resolve("all"), String.join("\n", classes) + "\n");
        Path draft = lists.resolve("draft");
        try (ServerProcess java = new ServerProcess("the class archive", lists)) {
            java.start(List.of(
                    JAVA,
                    "-Xshare:dump",
                    "-XX:SharedClassListFile=" + list,
                    "-XX:SharedArchiveFile=" + draft,
                    "-cp",
                    classPath));
            if (!java.awaitExit(Await.LIMIT.multipliedBy(4)).equals(OptionalInt.of(0))) {
                throw new IllegalStateException("cannot create a class archive; see " + java.logFile());
            }
        }
        TextFiles.replace(draft, archive(classPath));
    }

    private static Path archive(String classPath) {
        int version = Stream.of(classPath.split(File.pathSeparator))
                .map(jar -> JAVA + jar + new File(jar).lastModified())
                .toList()
                .hashCode();
        return DIRECTORY.resolve(Integer.toHexString(version) + ".jsa");
    }
}
