package io.ratiskv.jepsen.cluster;

import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.Consistency;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the class data sharing archive with which a member starts on less than half the CPU time, which matters where
 * members are killed every few seconds. A member creates the archive during a graceful shutdown and names it
 * {@code NAME-BYTES.jsa}. A file of any other size is truncated and would crash the JVM, so it is never selected.
 */
final class ClassArchive {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(3);

    /** Disables archives in place of a directory. Creating one costs as much as five starts save. */
    private static final String NONE = "none";

    /** A warm-up that did not produce an archive is not repeated in this JVM. */
    private static final Set<Path> WARMED_UP = new HashSet<>();

    private ClassArchive() {}

    /** Reduces a class path to the jars that members need, if the server is a jar. Directories cannot be archived. */
    static String membersClassPath(String classPath) {
        List<String> entries = Arrays.asList(classPath.split(File.pathSeparator));
        List<String> jars =
                entries.stream().filter(entry -> entry.endsWith(".jar")).toList();
        boolean hasServer = jars.stream().anyMatch(jar -> name(jar).matches("ratis-kv-server-.*(?<!tests)\\.jar"));
        return hasServer
                ? jars.stream()
                        // Members are shipped without Bouncy Castle: Netty would load all its curves.
                        .filter(jar -> !name(jar).matches("bc[a-z]+-jdk18on-.*"))
                        .map(jar -> Path.of(jar).toAbsolutePath().toString())
                        .collect(Collectors.joining(File.pathSeparator))
                : classPath;
    }

    /** Returns the JVM flags that use the archive of this class path, or none if there is no archive. */
    static synchronized List<String> flags(ServerCommand typical) {
        String classPath = typical.classPath();
        String place = ClusterSpec.classArchives();
        if (place.equals(NONE)
                || Arrays.stream(classPath.split(File.pathSeparator)).anyMatch(entry -> !entry.endsWith(".jar"))) {
            return List.of();
        }
        Path name = Path.of(place).toAbsolutePath().resolve("member-" + key(classPath));
        if (complete(name).isEmpty() && WARMED_UP.add(name)) {
            warmUp(name, typical);
        }
        return complete(name)
                .map(file -> List.of("-XX:SharedArchiveFile=" + file, "-Xlog:cds=off", "-Xlog:cds+dynamic=off"))
                .orElse(List.of());
    }

    /** Returns the archive with this name whose size is the one in its file name. */
    static Optional<File> complete(Path name) {
        File[] files = name.toFile().getParentFile().listFiles();
        return Stream.of(Objects.requireNonNullElse(files, new File[0]))
                .filter(file -> file.getName().equals(name.getFileName() + "-" + file.length() + ".jsa"))
                .findFirst();
    }

    /** Tests kill their members, so a separate member with certificates leads, follows and then stops gracefully. */
    private static void warmUp(Path name, ServerCommand typical) {
        Path home = name.resolveSibling("warm-up-" + UUID.randomUUID());
        List<String> flags = new ArrayList<>(typical.jvmFlags());
        flags.addAll(List.of(
                "-XX:+RecordDynamicDumpInfo",
                "-Dratiskv.class-archive=" + name,
                "-Dratiskv.class-archive.ignore-load=true"));
        List<Integer> ports = Ports.free(4);
        Certificates certificates = Certificates.ofOthers(home.resolve("certificates"));
        try (ServerProcess process = new ServerProcess("class-archive", home);
                ServerProcess follower = new ServerProcess("class-archive-follower", home.resolve("follower"))) {
            process.start(new ServerCommand(
                    ServerCommand.SERVER_MAIN, flags, arguments(0, ports, home, certificates), typical.classPath()));
            follower.start(new ServerCommand(
                            ServerCommand.SERVER_MAIN,
                            typical.jvmFlags(),
                            arguments(1, ports, home, certificates),
                            typical.classPath())
                    // It becomes the leader only when the other member stops and transfers leadership.
                    .with("--raft.election-timeout-min=20s", "--raft.election-timeout-max=40s"));
            Poll.until(
                    "a member whose classes are archived",
                    TIMEOUT,
                    () -> serves(List.of(process, follower), ports.get(0)));
            process.terminate();
            process.awaitExit(TIMEOUT);
            if (complete(name).isEmpty()) {
                System.err.println("members start more slowly, because no class archive was saved for " + name);
            }
        } catch (RuntimeException e) {
            System.err.println("members start more slowly, because there is no class archive: " + e);
        } finally {
            Directories.delete(home);
        }
    }

    /** @param ports the client ports of the two members, followed by their Raft ports */
    private static List<String> arguments(int member, List<Integer> ports, Path home, Certificates certificates) {
        return List.of(
                "--member.id=n" + member,
                "--cluster.id=class-archive",
                "--member.data-directory=" + home.resolve("data-" + member),
                "--security.certificates=" + certificates.of("n" + member),
                "--security.accept-plaintext=true",
                "--client.listen=127.0.0.1:" + ports.get(member),
                "--cluster.peers=n0=127.0.0.1:" + ports.get(2) + "/127.0.0.1:" + ports.get(0) + ",n1=127.0.0.1:"
                        + ports.get(3) + "/127.0.0.1:" + ports.get(1));
    }

    private static Optional<Boolean> serves(List<ServerProcess> members, int port) {
        for (ServerProcess member : members) {
            if (!member.isAlive()) {
                throw new IllegalStateException("the member ended; its log: " + member.log());
            }
        }
        try (WireConnection connection = WireConnection.openPlain(port, ASK_TIMEOUT)) {
            boolean serves = connection.put("any", "value").hasPut()
                    && connection.get("any", Consistency.LINEARIZABLE).hasRange();
            return serves ? Optional.of(true) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static String key(String classPath) {
        StringBuilder key = new StringBuilder(System.getProperty("java.vm.version"));
        for (String jar : classPath.split(File.pathSeparator)) {
            try {
                key.append(jar).append(Files.getLastModifiedTime(Path.of(jar)).toMillis());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return UUID.nameUUIDFromBytes(key.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static String name(String path) {
        return String.valueOf(Path.of(path).getFileName());
    }
}
