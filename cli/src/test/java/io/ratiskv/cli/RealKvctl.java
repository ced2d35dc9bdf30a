package io.ratiskv.cli;

import static io.ratiskv.cli.TestConsole.TIMEOUT_TEXT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.Checkout;
import io.ratiskv.testing.ClassArchive;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.Jvms;
import io.ratiskv.testing.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** {@code bin/kvctl} of this build, run as a user would, with a cluster directory and ports of its own. */
public final class RealKvctl {
    static final Path ROOT = Checkout.root();

    /** Longer than the timeouts of a command, so that the command reports what it has waited for. */
    private static final long RUN_SECONDS = TIMEOUT.plusMinutes(1).toSeconds();

    private static final int MEMBERS_MAX = 3;
    private static final String FRUGAL = String.join(" ", Jvms.FRUGAL);

    private final Path directory;
    private final int basePort = FreePorts.consecutive(MEMBERS_MAX);
    private final String membersClassPath = Checkout.classPath(Checkout.jars(), "member");
    private final String membersJava;
    private final Map<String, String> embedded = new HashMap<>();
    private Map<String, String> locale = Map.of();
    private boolean namesCluster = true;

    /** The output and exit code of a run. */
    public record Run(int exitCode, String out, String err) {
        public Run expect(int code) {
            assertThat(exitCode).as("exit code; out: %s; err: %s", out, err).isEqualTo(code);
            return this;
        }
    }

    RealKvctl(Path directory) {
        this.directory = directory;
        // kvctl splits options at spaces.
        List<String> archive = ROOT.toString().contains(" ") ? List.of() : ClassArchive.flags(membersClassPath);
        this.membersJava = FRUGAL + " " + String.join(" ", archive);
    }

    /** Leaves the choice of the cluster to the config file. */
    RealKvctl withoutClusterDirectory() {
        namesCluster = false;
        return this;
    }

    /** As under cron, systemd and ssh. */
    RealKvctl withoutLocale() {
        RealKvctl other = new RealKvctl(directory);
        other.locale = Map.of("LC_ALL", "C");
        return other;
    }

    /** Starts a member in this JVM, with the directories of {@code kvctl up}, and directs {@link #here} to it. */
    EmbeddedMember embed(String... settings) throws IOException, InterruptedException {
        EmbeddedMember member = EmbeddedMember.startAlone(cluster().resolve("n1/data"), settings);
        embedded.put("KVCTL_ENDPOINTS", member.endpoint());
        embedded.put("KVCTL_DIR", "");
        return member.awaitReady();
    }

    /** As {@link #embed}, with new authorities. Commands run as the user admin. */
    EmbeddedMember embedSecured(String clusterId, String... settings) throws IOException, InterruptedException {
        Path certificates = Files.createDirectories(cluster()).resolve("certificates");
        for (String command : List.of("init", "issue member n1 --host 127.0.0.1", "issue user admin")) {
            here(("cert " + command + " --directory cluster/certificates").split(" "))
                    .expect(0);
        }
        embedded.put("KVCTL_CERTIFICATES", certificates.resolve("users/admin").toString());
        List<String> all = new ArrayList<>(List.of(settings));
        all.add("--cluster.id=" + clusterId);
        all.add("--security.certificates=" + certificates.resolve("members/n1"));
        EmbeddedMember member = embed(all.toArray(String[]::new));
        await().untilAsserted(() -> here("user", "show", "admin").expect(0));
        return member;
    }

    int basePort() {
        return basePort;
    }

    Path cluster() {
        return directory.resolve("cluster");
    }

    Run run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(ROOT.resolve("bin/kvctl").toString()));
        command.addAll(List.of(withWait(arguments)));
        Path out = Files.createTempFile(directory, "run", ".out");
        Path err = Files.createTempFile(directory, "run", ".err");
        Process process = start(command, out, err);
        boolean ended = process.waitFor(RUN_SECONDS, TimeUnit.SECONDS);
        if (!ended) {
            process.destroyForcibly();
        }
        assertThat(ended)
                .as("kvctl %s ends in time", String.join(" ", arguments))
                .isTrue();
        return new Run(process.exitValue(), Files.readString(out, UTF_8), Files.readString(err, UTF_8));
    }

    /** Runs a command in this JVM: much faster, for tests of what it does with real members and files. */
    Run here(String... arguments) throws IOException {
        return hereWithInput("", arguments);
    }

    Run hereWithInput(String input, String... arguments) {
        System.setProperty("kvctl.server.classpath", membersClassPath);
        System.setProperty("kvctl.server.java-opts", membersJava);
        Map<String, String> environment = new HashMap<>(environment());
        environment.putAll(embedded);
        return TestConsole.run(directory, environment, input, ClientFactory.OVER_NETWORK, withWait(arguments));
    }

    /** Adds the shared timeout to the commands that ignore {@code KVCTL_TIMEOUT}, unless they have their own. */
    private static String[] withWait(String... arguments) {
        boolean waits = arguments.length > 0 && List.of("up", "check").contains(arguments[0]);
        if (!waits || Stream.of(arguments).anyMatch(word -> word.startsWith("--wait"))) {
            return arguments;
        }
        return Stream.concat(Stream.of(arguments), Stream.of("--wait=" + TIMEOUT_TEXT))
                .toArray(String[]::new);
    }

    /** Extends the {@code up} command that creates a cluster, which saves its settings for later starts. */
    static String[] withLongElectionTimeouts(String... up) {
        Stream<String> settings = Timeouts.LONG_ELECTION_TIMEOUTS.entrySet().stream()
                .map(setting -> "--set=" + setting.getKey() + "=" + setting.getValue());
        return Stream.concat(Stream.of(up), settings).toArray(String[]::new);
    }

    private Map<String, String> environment() {
        return Map.of(
                "KVCTL_DIR",
                namesCluster ? cluster().toString() : "",
                "KVCTL_TIMEOUT",
                TIMEOUT_TEXT,
                "XDG_CONFIG_HOME",
                directory.toString());
    }

    /** Starts a command and does not wait for it. */
    Process start(List<String> command, Path out, Path err) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().putAll(environment());
        builder.environment().put("KVCTL_SERVER_JAVA_OPTS", membersJava);
        builder.environment().put("RATISKV_GATEWAY_JAVA_OPTS", FRUGAL);
        // For another launcher. A member would reject it as an unknown setting.
        builder.environment().put("RATISKV_JAVA_OPTS", FRUGAL);
        builder.environment().put("KVCTL_JAVA_OPTS", FRUGAL);
        builder.environment().put("DEMO_BASE_PORT", Integer.toString(basePort));
        builder.environment().remove("KVCTL_ENDPOINTS");
        builder.environment().putAll(locale);
        return builder.start();
    }
}
