package io.ratiskv.junit;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Manages the processes, ports and data of one running cluster. Not thread-safe; {@link KvCluster} serializes the
 * calls.
 */
final class Members {
    private static final System.Logger LOG = System.getLogger(Members.class.getPackageName());

    /** Small limits, because tests store little data, and several builds may share a machine. */
    private static final List<String> SMALL = List.of(
            "--proposer.max-pending-bytes=16MiB",
            "--storage.newest-bytes=16MiB",
            "--storage.write-buffer-bytes=16MiB",
            "--storage.block-cache-bytes=16MiB",
            "--storage.min-free-bytes=256MiB");

    /**
     * A single member has no competitor, so its election timeout can be short. It is no shorter because busy machines
     * pause.
     */
    private static final List<String> ALONE = List.of(
            "--raft.election-timeout-min=500ms", "--raft.election-timeout-max=600ms", "--cluster.founder-wait=0s");

    private static final String HEAP = "-Xmx256m";

    /** Far longer than a start takes, to allow for heavily loaded machines. */
    static final Duration READY = Duration.ofSeconds(90);

    /** Once on a machine, for the sake of all later starts. */
    private static final Duration ARCHIVING = Duration.ofSeconds(15);

    private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

    private static final int PORTS_EACH = 3;

    private final String clusterId = "junit-" + UUID.randomUUID();
    private final Map<String, String> settings;
    private final PortBlock ports = PortBlock.take();
    private final Path directory = DataDirectories.create();
    private final MemberJars jars = MemberJars.find();
    private final ClassArchive archive = ClassArchive.of(jars);
    private final List<MemberProcess> all = new ArrayList<>();

    /** Whether the first member creates the class archive when it is stopped. */
    private boolean createsArchive;

    Members(int count, Map<String, String> settings) {
        this.settings = settings;
        for (int i = 0; i < count; i++) {
            String name = "n" + (i + 1);
            all.add(new MemberProcess(name, httpPort(i), directory.resolve(name)));
        }
    }

    String clusterId() {
        return clusterId;
    }

    List<String> endpoints() {
        return all.stream().map(member -> endpoint(all.indexOf(member))).toList();
    }

    void launch() {
        boolean due = archive.isDue();
        for (MemberProcess member : all) {
            start(member, due && member == all.get(0) ? archive.flagsToCreate() : archive.flagsToUse());
        }
        createsArchive = due;
    }

    void awaitReady() {
        awaitReady(all);
    }

    /** Starts a member with its existing data, and waits until it is ready if a majority is running. */
    void restart(MemberProcess member) {
        kill(member);
        start(member, archive.flagsToUse());
        long serving = all.stream()
                .filter(other -> other.isRunning() && !other.isPaused())
                .count();
        if (serving > all.size() / 2) {
            awaitReady(List.of(member));
        }
    }

    void kill(MemberProcess member) {
        member.kill();
        if (member == all.get(0)) {
            createsArchive = false;
        }
    }

    /** @throws IllegalArgumentException if there is none of this name */
    MemberProcess member(String name) {
        return all.stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no member '" + name + "'; there are "
                        + all.stream().map(MemberProcess::name).toList()));
    }

    List<MemberProcess> all() {
        return all;
    }

    /** Ends everything, and deletes the data. */
    void end() {
        if (createsArchive) {
            createsArchive = false;
            createArchive(all.get(0));
        }
        all.forEach(MemberProcess::kill);
        DataDirectories.delete(directory);
        ports.close();
    }

    /** A failure is only logged, because without the archive members merely start more slowly. */
    private void createArchive(MemberProcess member) {
        if (!member.isRunning() || member.isPaused()) {
            return;
        }
        member.stop(ARCHIVING);
        try {
            archive.attempted();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot record the failed attempt to create a class archive", e);
        }
    }

    private void start(MemberProcess member, List<String> flags) {
        int number = all.indexOf(member);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(HEAP, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MaxDirectMemorySize=128m"));
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.add("-Dratiskv.native-code=" + jars.directory().resolve("native-code"));
        command.addAll(flags);
        command.addAll(List.of("-cp", jars.classPath(), MemberMain.class.getName()));
        command.add("--member.id=" + member.name());
        command.add(
                "--member.data-directory=" + directory.resolve(member.name()).resolve("data"));
        command.add("--cluster.id=" + clusterId);
        command.add("--cluster.peers=" + peers());
        command.add("--http.listen=127.0.0.1:" + httpPort(number));
        Stream.concat(SMALL.stream(), all.size() == 1 ? ALONE.stream() : Stream.empty())
                .filter(small -> settings.keySet().stream().noneMatch(own -> small.startsWith("--" + own + "=")))
                .forEach(command::add);
        settings.forEach((name, value) -> command.add("--" + name + "=" + value));
        member.start(command);
    }

    private void awaitReady(List<MemberProcess> some) {
        long deadline = System.nanoTime() + READY.toNanos();
        for (MemberProcess member : some) {
            while (!member.isReady()) {
                if (System.nanoTime() > deadline) {
                    throw new IllegalStateException("member " + member.name() + " is not ready after "
                            + READY.toSeconds() + " s; its log:\n" + member.lastLogLines());
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    private String peers() {
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            peers.add(all.get(i).name() + "=127.0.0.1:" + ports.port(i * PORTS_EACH + 1) + "/" + endpoint(i));
        }
        return String.join(",", peers);
    }

    private String endpoint(int number) {
        return "127.0.0.1:" + ports.port(number * PORTS_EACH);
    }

    private int httpPort(int number) {
        return ports.port(number * PORTS_EACH + 2);
    }
}
