package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.cli.session.Console;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** {@code bin/kvctl} of this build, run as a user would, with a cluster directory and ports of its own. */
final class RealKvctl {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private static final long RUN_SECONDS = 240;

    /** Which of the JVMs that run these tests at the same time this is, from 1; 0: it is alone. */
    private static final int FORK = Integer.parseInt(System.getProperty("server.fork", "0"));

    /** The processes are short-lived, so the C2 compiler would only compete with them for CPU. */
    private static final String MEMBERS_JAVA = "-XX:TieredStopAtLevel=1";

    private static final int LOWEST_PORT = 8_000;

    /** The distance between a member's client, Raft, HTTP and HTTPS ports. */
    private static final int KIND = 100;

    private static final int MEMBERS_MAX = 10;

    /** In a block of ports. */
    private static final int CLUSTERS = KIND / MEMBERS_MAX;

    private final Path directory;
    private final int basePort;
    private final String membersJava;
    private Map<String, String> locale = Map.of();

    /** The output and exit code of a run. */
    record Run(int exitCode, String out, String err) {
        Run expect(int code) {
            assertThat(exitCode).as("exit code; out: %s; err: %s", out, err).isEqualTo(code);
            return this;
        }
    }

    RealKvctl(Path directory) throws IOException {
        this(directory, MEMBERS_JAVA + " " + MemberClasses.options(MEMBERS_JAVA));
    }

    /** @param membersJava options of the members' Java */
    RealKvctl(Path directory, String membersJava) throws IOException {
        this.directory = directory;
        this.basePort = freePorts();
        this.membersJava = membersJava;
    }

    /** As under cron, systemd and ssh. */
    RealKvctl withoutLocale() throws IOException {
        RealKvctl other = new RealKvctl(directory, membersJava);
        other.locale = Map.of("LC_ALL", "C");
        return other;
    }

    int basePort() {
        return basePort;
    }

    Path cluster() {
        return directory.resolve("cluster");
    }

    Run run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(ROOT.resolve("bin/kvctl").toString()));
        command.addAll(List.of(arguments));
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
        System.setProperty("kvctl.server.classpath", membersClassPath());
        System.setProperty("kvctl.server.java-opts", membersJava);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = TestConsole.of(directory, environment(), "", out, err);
        int exitCode = Kvctl.run(console, ClientFactory.OVER_NETWORK, arguments);
        return new Run(exitCode, out.toString(UTF_8), err.toString(UTF_8));
    }

    private Map<String, String> environment() {
        return Map.of(
                "KVCTL_DIR", cluster().toString(),
                "KVCTL_TIMEOUT", "30s",
                "XDG_CONFIG_HOME", directory.toString());
    }

    /** As the script finds it: the build lists the jars. */
    static String membersClassPath() throws IOException {
        Path jars = ROOT.resolve("cli/target");
        String names = Files.readAllLines(jars.resolve("member.classpath")).get(0);
        return Arrays.stream(names.split(":"))
                .map(name -> jars.resolve(name).toString())
                .collect(Collectors.joining(":"));
    }

    /** Starts a command and does not wait for it. */
    Process start(List<String> command, Path out, Path err) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().putAll(environment());
        builder.environment().put("KVCTL_SERVER_JAVA_OPTS", membersJava);
        builder.environment().put("RATISKV_GATEWAY_JAVA_OPTS", MEMBERS_JAVA);
        builder.environment().put("DEMO_BASE_PORT", Integer.toString(basePort));
        builder.environment().remove("KVCTL_ENDPOINTS");
        builder.environment().putAll(locale);
        return builder.start();
    }

    /**
     * Finds a base port whose members' client, Raft, HTTP and HTTPS ports are currently free. The range is below that
     * of the fault tests, which may run concurrently, and each test JVM searches different blocks.
     */
    static int freePorts() throws IOException {
        long begin = ProcessHandle.current().pid();
        for (long i = begin; i < begin + 2 * CLUSTERS; i++) {
            long block = i / CLUSTERS % 2 * 2 + FORK % 2;
            int base = (int) (LOWEST_PORT + block * 4 * KIND + i % CLUSTERS * MEMBERS_MAX);
            if (isFree(base)) {
                return base;
            }
        }
        throw new IOException("no free ports");
    }

    private static boolean isFree(int base) {
        for (int member = 0; member < 3; member++) {
            for (int kind = 0; kind < 4; kind++) {
                if (!free(base + kind * KIND + member)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean free(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
