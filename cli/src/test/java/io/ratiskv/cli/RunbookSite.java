package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.cli.text.Words;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.server.testing.EmbeddedCluster;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Clusters whose members run in this JVM, and {@code kvctl} for the commands of the manual. Commands go to the
 * cluster that was created last.
 */
final class RunbookSite implements AutoCloseable {
    static final String ARCHIVE = "archive";
    /** The data directory of a restored or promoted member. */
    static final String NEW_DATA = "shop-2/n1";

    private static final Map<String, String> EXAMPLES =
            Map.of("/mnt/backups/shop", ARCHIVE, "s3://backups/shop", ARCHIVE, "/data", NEW_DATA);

    private final Path directory;
    private final RealKvctl kvctl;
    private final List<Cluster> clusters = new ArrayList<>();
    private final List<Process> services = new ArrayList<>();

    /** A kvctl that keeps running. */
    record Service(Process process, Path out, Path log) {
        String output() throws IOException {
            return Files.readString(out) + Files.readString(log);
        }

        void awaitOutput(String text) {
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(output()).contains(text));
        }

        int exitCode() {
            await().atMost(TIMEOUT).until(() -> !process.isAlive());
            return process.exitValue();
        }

        void stop() throws IOException {
            process.destroy();
            assertThat(exitCode()).as(output()).isZero();
        }
    }

    /** The members n1, n2 and so on, each with the data directory CLUSTER/MEMBER. */
    final class Cluster {
        /** Why members have stopped by themselves. */
        final Map<String, String> faults = new ConcurrentHashMap<>();

        private final EmbeddedCluster all;
        private KvClient client;

        private Cluster(String id, int members) {
            all = EmbeddedCluster.of(directory.resolve(id), members, "--cluster.id=" + id, "--cluster.bootstrap=true");
            all.members()
                    .forEach(member -> member.onFault((sentence, cause) -> faults.putIfAbsent(member.id(), sentence)));
        }

        private List<EmbeddedMember> named(String... names) {
            return all.members().stream()
                    .filter(member -> names.length == 0 || List.of(names).contains(member.id()))
                    .toList();
        }

        EmbeddedMember member(String name) {
            return named(name).get(0);
        }

        String peers() {
            return all.peers();
        }

        String endpoint(String member) {
            return named(member).get(0).endpoint();
        }

        String http(String member) {
            return named(member).get(0).httpEndpoint();
        }

        Path data(String member) {
            return named(member).get(0).dataDirectory();
        }

        /** Starts these members, or all if none is named. */
        Cluster start(String... members) throws IOException, InterruptedException {
            for (EmbeddedMember member : named(members)) {
                member.start();
            }
            return this;
        }

        /** Stops these members, or all if none is named. */
        void stop(String... members) throws IOException, InterruptedException {
            if (client != null) {
                client.close();
                client = null;
            }
            for (EmbeddedMember member : named(members)) {
                member.stop();
            }
        }

        /** Valid until a member is stopped. */
        KvClient db() {
            if (client == null) {
                client = KvClient.builder()
                        .endpoints(all.members().stream()
                                .filter(EmbeddedMember::isRunning)
                                .map(EmbeddedMember::endpoint)
                                .toArray(String[]::new))
                        .deadline(TIMEOUT)
                        .build();
            }
            return client;
        }

        /** The keys below {@code orders/} as KEY=VALUE, without that prefix. */
        List<String> orders() {
            return db().range(Range.prefix("orders/")).entries().stream()
                    .map(entry -> entry.keyText().substring("orders/".length()) + "=" + entry.valueText())
                    .toList();
        }

        List<String> messages(String queue) {
            return db().queues().peek(queue, 0, 100).stream()
                    .map(message -> message.sent().bodyText())
                    .toList();
        }

        /** Waits until all members serve and have the same state. */
        void awaitEqual() {
            await().atMost(TIMEOUT).untilAsserted(() -> run("check").expect(0));
        }
    }

    RunbookSite(Path directory) throws IOException {
        this.directory = directory;
        this.kvctl = new RealKvctl(directory).withoutClusterDirectory();
    }

    /** A free base port for a local cluster. */
    int basePort() {
        return kvctl.basePort();
    }

    /** Chooses new addresses, and starts no member. */
    Cluster cluster(String id, int members) throws IOException {
        Cluster cluster = new Cluster(id, members);
        clusters.add(cluster);
        Files.writeString(
                Files.createDirectories(directory.resolve("ratis-kv")).resolve("kvctl.properties"),
                "endpoints=" + cluster.all.endpoints() + "\n");
        return cluster;
    }

    /** Starts the cluster that a restore or a promotion has created. */
    Cluster successor() throws IOException, InterruptedException {
        return cluster("shop-2", 1).start();
    }

    /** Runs a command that prepares or inspects, in this JVM. */
    Run run(String line) throws IOException {
        return kvctl.here(Words.of(line.contains("--timeout") ? line : line + " --timeout 3m")
                .toArray(String[]::new));
    }

    void archive() throws IOException {
        run("archive run " + ARCHIVE + " --once").expect(0);
    }

    /**
     * Runs a command of the manual in this JVM; see {@link Runbook#command}.
     *
     * @param changes pairs of a word of the example, and the words that replace it
     */
    Run follow(String link, String part, Object... changes) throws IOException {
        return kvctl.here(adapted(link, part, changes).toArray(String[]::new));
    }

    /** Like {@link #follow}, but with {@code bin/kvctl}, for a command that keeps running. */
    Service serve(String link, String part, Object... changes) throws IOException {
        Path log = Files.createTempFile(directory, "service", ".log");
        List<String> command = adapted(link, part, changes);
        command.add(0, RealKvctl.ROOT.resolve("bin/kvctl").toString());
        Path out = Files.createTempFile(directory, "service", ".out");
        Process process = kvctl.start(command, out, log);
        services.add(process);
        return new Service(process, out, log);
    }

    /** Starts a standby in {@link #NEW_DATA}. */
    Service standby(String options) throws IOException {
        return serve("archive.md#warm-standby", "standby run", "--metrics", options, "9411", "");
    }

    private static List<String> adapted(String link, String part, Object... changes) throws IOException {
        List<String> words = new ArrayList<>(Runbook.command(link, part));
        for (int i = 0; i < changes.length; i += 2) {
            int at = words.indexOf(changes[i].toString());
            assertThat(at).as("the position of %s in %s", changes[i], words).isNotNegative();
            words.remove(at);
            words.addAll(at, Words.of(changes[i + 1].toString()));
        }
        EXAMPLES.forEach((example, actual) -> Collections.replaceAll(words, example, actual));
        words.addAll(List.of("--timeout", "3m"));
        return words;
    }

    /** Returns the first group of the first match. */
    static String find(String regex, String text) {
        Matcher match = Pattern.compile(regex).matcher(text);
        assertThat(match.find()).as("%s in: %s", regex, text).isTrue();
        return match.group(1);
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    /** Moves a directory out of use. */
    void lose(Path lost) throws IOException {
        Files.move(lost, Files.createTempDirectory(directory, "lost").resolve("data"));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        services.forEach(Process::destroyForcibly);
        for (Cluster cluster : clusters) {
            cluster.stop();
        }
        if (Files.exists(directory.resolve("aside/cluster.properties"))) {
            run("down --wipe --dir aside").expect(0);
        }
    }
}
