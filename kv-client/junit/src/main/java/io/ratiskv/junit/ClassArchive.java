package io.ratiskv.junit;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Selects the class data sharing archive with which members start in half the time. If there is none, a member creates
 * it during a graceful shutdown and names it {@code NAME-BYTES.jsa}. A file of any other size is truncated and would
 * crash the JVM, so it is never selected.
 *
 * @param name the path of the archive, without size and extension
 * @param possible whether this JVM can create an archive of the members' class path
 */
record ClassArchive(Path name, boolean possible) {
    /** A failed attempt delays the tests, so it is not repeated for this long. */
    private static final Duration NEXT_ATTEMPT = Duration.ofDays(1);

    static ClassArchive of(MemberJars jars) {
        String java = System.getProperty("java.home");
        String key = java + System.getProperty("java.vm.version") + jars.classPath();
        UUID id = UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
        // A JVM that is asked to record classes does not start without a base archive or with an agent.
        String inherited = System.getenv("JAVA_TOOL_OPTIONS") + System.getenv("JDK_JAVA_OPTIONS");
        boolean possible = jars.packed()
                && Files.exists(Path.of(java, "lib", "server", "classes.jsa"))
                && Stream.of("-javaagent", "-agent", "-Xshare:off").noneMatch(inherited::contains);
        return new ClassArchive(jars.directory().resolve("member-" + id), possible);
    }

    /** Returns whether a member should be asked to create the archive. */
    boolean isDue() {
        long sinceAttemptMillis =
                System.currentTimeMillis() - attempt().toFile().lastModified();
        return possible && file().isEmpty() && sinceAttemptMillis > NEXT_ATTEMPT.toMillis();
    }

    List<String> flagsToCreate() {
        return quiet(
                "-XX:+RecordDynamicDumpInfo",
                "-Dratiskv.class-archive=" + name,
                "-Dratiskv.class-archive.ignore-load=true");
    }

    List<String> flagsToUse() {
        return file().map(file -> quiet("-XX:SharedArchiveFile=" + file)).orElse(List.of());
    }

    /** Records that the member that was to create the archive has stopped. */
    void attempted() throws IOException {
        if (file().isEmpty()) {
            Files.write(attempt(), new byte[0]);
        }
    }

    private Path attempt() {
        return Path.of(name + ".failed");
    }

    private Optional<File> file() {
        File[] files = name.toFile().getParentFile().listFiles();
        return Stream.of(Objects.requireNonNullElse(files, new File[0]))
                .filter(file -> file.getName().equals(name.getFileName() + "-" + file.length() + ".jsa"))
                .findFirst();
    }

    private static List<String> quiet(String... flags) {
        return Stream.concat(Stream.of(flags), Stream.of("-Xlog:cds=off", "-Xlog:cds+dynamic=off"))
                .toList();
    }
}
