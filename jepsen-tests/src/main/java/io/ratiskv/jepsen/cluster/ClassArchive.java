package io.ratiskv.jepsen.cluster;

import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.Consistency;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members' loaded classes, kept from one start to the next by Java's class-data sharing: a start costs less than
 * half the CPU, which matters where members are killed every few seconds. Java checks by itself that an archive fits
 * its jars and goes on without it if not.
 */
final class ClassArchive {
    private static final Duration MAKE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(3);
    private static final String PREFIX = "members-";
    private static final String SUFFIX = ".jsa";

    /** In place of a directory. To make an archive costs as much as five starts save. */
    private static final String NONE = "none";

    private ClassArchive() {}

    /** Only what members need of this class path, if that is all jars: directories cannot be archived. */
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

    /**
     * Flags that make use of the archive of this class path; made by a member with certificates that leads, follows and
     * stops if there is none.
     */
    static synchronized List<String> flags(ServerCommand typical) {
        String place = ClusterSpec.classArchives();
        if (place.equals(NONE)
                || Arrays.stream(typical.classPath().split(File.pathSeparator))
                        .anyMatch(entry -> !entry.endsWith(".jar"))) {
            return List.of();
        }
        Path archive = Path.of(place).toAbsolutePath().resolve(PREFIX + key(typical.classPath()) + SUFFIX);
        if (!Files.exists(archive)) {
            try {
                makeOnce(archive, typical);
            } catch (IOException | RuntimeException e) {
                // Members only start more slowly without it.
                System.err.println("no archive of the members' classes: " + e);
                return List.of();
            }
        }
        return List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off", "-Xlog:cds+dynamic=off");
    }

    /** Other JVMs may want it at the same time: one makes it, they wait. */
    private static void makeOnce(Path archive, ServerCommand typical) throws IOException {
        Path directory = Files.createDirectories(archive.getParent());
        try (FileChannel channel = FileChannel.open(
                        directory.resolve("members-archive.lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
                FileLock held = channel.lock()) {
            if (held.isValid() && !Files.exists(archive)) {
                removeOlder(directory);
                make(archive, typical);
            }
        }
    }

    private static void removeOlder(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                if (name(file.toString()).startsWith(PREFIX)
                        && name(file.toString()).endsWith(SUFFIX)) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void make(Path archive, ServerCommand typical) throws IOException {
        Path home = archive.resolveSibling("members-archive-" + UUID.randomUUID());
        Path draft = home.resolve("draft.jsa");
        List<String> flags = new ArrayList<>(typical.jvmFlags());
        flags.add("-XX:ArchiveClassesAtExit=" + draft);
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
                    // It leads only when the other one hands over, at its stop.
                    .with("--raft.election-timeout-min=20s", "--raft.election-timeout-max=40s"));
            Poll.until(
                    "a member whose classes are archived",
                    MAKE_TIMEOUT,
                    () -> serves(List.of(process, follower), ports.get(0)));
            process.terminate();
            process.awaitExit(MAKE_TIMEOUT);
            // One that a power cut has cut off would end each later member with a signal.
            try (FileChannel written = FileChannel.open(draft, StandardOpenOption.READ)) {
                written.force(true);
            }
            Files.move(draft, archive, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Directories.delete(home);
        }
    }

    /** @param ports for clients of the two members, then for Raft */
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
