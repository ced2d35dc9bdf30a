package io.ratiskv.release;

import static io.ratiskv.testing.Jvms.JAVA;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.deploy.image.ImageRoot;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Lays out the image's {@code /app} from the release archive as the Dockerfile does, and runs its programs without a
 * container. Their native libraries are outside the jars.
 */
class ImageFilesIT {
    @TempDir
    static Path directory;

    private static ImageFiles image;
    private static Path release;
    private static Path app;

    private final Path cluster = directory.resolve("cluster-" + UUID.randomUUID());

    @BeforeAll
    static void lay_out() throws Exception {
        image = ImageFiles.layOut(directory);
        release = image.release();
        app = image.app();
    }

    @ParameterizedTest
    @CsvSource({"amd64, 62", "arm64, 183"})
    void each_architecture_has_only_its_own_native_libraries(String architecture, int elfMachine) throws Exception {
        image.layOut(architecture, directory.resolve(architecture));
        try (Stream<Path> libraries = Files.list(directory.resolve(architecture + "/native"))) {
            assertThat(libraries)
                    .allSatisfy(file -> assertThat(Files.readAllBytes(file)[18]).isEqualTo((byte) elfMachine))
                    .map(file -> file.getFileName().toString())
                    .anyMatch(name -> name.startsWith("librocksdbjni"))
                    .anyMatch(name -> name.startsWith("libnetty_transport_native_epoll"))
                    .anyMatch(name -> name.contains("tcnative"));
        }
    }

    @Test
    void the_entry_point_of_the_dockerfile_starts_the_server() throws Exception {
        String dockerfile = Files.readString(release.resolve("Dockerfile"));
        assertThat(dockerfile).contains(ImageRoot.class.getName(), "USER 10001:10001");
        assertThat(image.environment()).containsEntry("MALLOC_ARENA_MAX", "2");
        List<String> line = new ArrayList<>(List.of(
                "env",
                "POD_NAME=kv-0",
                "POD_NAMESPACE=a",
                "HEADLESS_SERVICE=b",
                "CLUSTER_ID=c",
                "FIRST_MEMBERS=1",
                "DATA_DIRECTORY=" + cluster));
        line.addAll(image.entryPoint());
        line.add("--version");

        assertThat(run(line)).contains("ratis-kv-server " + System.getProperty("release.version"));
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_TOOL_OPTIONS=-XX:ActiveProcessorCount=1, G1",
        "JAVA_TOOL_OPTIONS=-XX:+UseParallelGC, Parallel",
        "JDK_JAVA_OPTIONS=-XX:+UseSerialGC, Serial",
        "_JAVA_OPTIONS=-XX:+UseParallelGC, Parallel",
        "_JAVA_OPTIONS=-XX:-UseParallelGC -XX:+UseZGC, The Z"
    })
    void the_collector_is_g1_unless_a_variable_selects_another(String variable, String collector) throws Exception {
        for (String file : List.of("member.options", "gateway")) {
            assertThat(run(List.of(
                            "env",
                            variable,
                            JAVA,
                            "-Xmx512m",
                            "-Xlog:gc",
                            "--dry-run",
                            "@" + app.resolve(file),
                            "@" + app.resolve("class-path"),
                            "io.ratiskv.deploy.PodMain")))
                    .contains("Using " + collector);
        }
        assertThat(launch("server", variable, "")).contains("Using " + collector);
    }

    @ParameterizedTest
    @CsvSource({
        "server, -XX:+UseParallelGC, Parallel",
        "gateway, -XX:-UseParallelGC -XX:+UseSerialGC, Serial",
        "gateway, -Xmx1g, G1"
    })
    void the_variable_of_a_launcher_selects_the_collector(String program, String options, String collector)
            throws Exception {
        assertThat(launch(program, "JAVA_TOOL_OPTIONS=-XX:ActiveProcessorCount=1", options))
                .contains("Using " + collector);
    }

    /** Between them, the rows have every JVM option that the manual offers for a member. */
    @ParameterizedTest
    @CsvSource({
        "JAVA_TOOL_OPTIONS=-XX:ActiveProcessorCount=4 -Xms128m -XX:MaxDirectMemorySize=512m, Serial",
        "JAVA_TOOL_OPTIONS=-XX:+UseZGC -XX:StartFlightRecording=settings=none -XX:TieredStopAtLevel=1, The Z",
        "JAVA_TOOL_OPTIONS=-XX:+UseParallelGC -Xmx2g -XX:MaxNewSize=512m, Parallel",
        "_JAVA_OPTIONS=-XX:+UseG1GC -XX:MaxNewSize=512m -XX:-UseTransparentHugePages -Dsun.net.inetaddr.ttl=5, G1"
    })
    void kvctl_and_hooks_start_with_the_jvm_options_of_a_member_and_kvctl_prints_only_its_result(
            String variable, String collector) throws Exception {
        String kvctl = "@" + app.resolve("kvctl");
        String withoutErrors = "exec \"$@\" 2> /dev/null";
        assertThat(run(List.of("sh", "-c", withoutErrors, "sh", "env", variable, JAVA, kvctl, "--version")))
                .hasLineCount(1)
                .contains(System.getProperty("release.version"));
        assertThat(run(List.of("env", variable, JAVA, "@" + app.resolve("hook.options"), "-Xlog:gc", "-version")))
                .contains("Using " + collector);
    }

    @Test
    void members_and_gateways_have_the_shared_options() {
        assertThat(List.of("member.options", "gateway"))
                .allSatisfy(
                        file -> assertThat(app.resolve(file)).content().contains("\n-XX:+ExitOnOutOfMemoryError\n"));
    }

    /** Runs a launcher of the release, whose JVM only prints its collector and version. */
    private static String launch(String program, String variable, String options) throws Exception {
        String own = program.equals("server") ? "RATISKV_JAVA_OPTS=" : "RATISKV_GATEWAY_JAVA_OPTS=";
        return run(List.of(
                "env",
                "CACHE_DIRECTORY=" + directory,
                variable,
                own + options + " -Xlog:gc -version",
                release + "/bin/ratis-kv-" + program));
    }

    @AfterEach
    void stop_the_member() throws Exception {
        if (Files.exists(cluster)) {
            kvctl("down", "--dir", cluster.toString());
        }
    }

    @Test
    void commands_that_start_another_jvm_work_in_the_image() throws Exception {
        int port = FreePorts.consecutive(2);
        String endpoints = "--endpoints=127.0.0.1:" + port;
        String timeout = TIMEOUT.toSeconds() + "s";
        kvctl(
                "up",
                "--nodes=1",
                "--dir=" + cluster,
                "--base-port=" + port,
                "--wait=" + timeout,
                "--set=storage.min-free-bytes=0");
        String backup = directory.resolve("monday.backup").toString();
        assertThat(kvctl("snapshot", "save", backup, endpoints, "--timeout=" + timeout))
                .contains("saved");
        assertThat(kvctl("snapshot", "verify", backup)).contains("good: ");
        String data = "--data-dir=" + directory.resolve("restored");
        // The container "recovery" has the member's environment, which both of its JVMs inherit.
        assertThat(run(List.of(
                        "env",
                        "JAVA_TOOL_OPTIONS=-XX:+UseZGC -XX:StartFlightRecording=settings=none -Xmx2g",
                        JAVA,
                        "@" + app.resolve("kvctl"),
                        "snapshot",
                        "restore",
                        backup,
                        data,
                        "--member=kv-0",
                        "--new-cluster-id=kv-2")))
                .contains("restored");
        assertTheGatewayServes(port, port + 1);
    }

    private void assertTheGatewayServes(int memberPort, int port) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        JAVA,
                        "-Xmx512m",
                        // Netty would print a warning on a machine that has only a loopback interface.
                        "-Dio.netty.machineId=02:00:00:00:00:01",
                        "-XX:TieredStopAtLevel=1",
                        "@" + app.resolve("gateway"))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("gateway.log").toFile());
        builder.environment().put("RATISKV_GATEWAY_MEMBER", "127.0.0.1:" + memberPort);
        builder.environment().put("RATISKV_GATEWAY_LISTEN", "127.0.0.1:" + port);
        HttpRequest range = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/range"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        Process gateway = builder.start();
        try {
            await().ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> assertThat(http.send(range, HttpResponse.BodyHandlers.ofString())
                                    .body())
                            .contains("\"revision\""));
            assertThat(refusal(builder, 3)).hasLineCount(1).contains("Cannot listen on 127.0.0.1:" + port);
            builder.environment()
                    .put(
                            "RATISKV_SECURITY_CERTIFICATES",
                            directory.resolve("none").toString());
            assertThat(refusal(builder, 2)).contains("security.certificates: ", "none does not exist");
            gateway.destroy();
            assertThat(gateway.onExit()
                            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .exitValue())
                    .isZero();
        } finally {
            gateway.destroyForcibly();
        }
    }

    /** Returns the output of a gateway that must exit with this code. */
    private String refusal(ProcessBuilder builder, int exitCode) throws Exception {
        Path output = directory.resolve("refusal.log");
        Process gateway = builder.redirectOutput(output.toFile()).start();
        try {
            assertThat(gateway.onExit()
                            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .exitValue())
                    .isEqualTo(exitCode);
        } finally {
            gateway.destroyForcibly();
        }
        return Files.readString(output);
    }

    @Test
    void members_load_no_library_of_kvctl() {
        assertThat(app.resolve("kvctl"))
                .content()
                .contains("bcprov", "bcpkix", "bcutil", "postgresql", "mariadb", "HikariCP", "sdk-core");
        assertThat(app.resolve("class-path"))
                .content()
                .contains("ratis-kv-server", "kv-console")
                .doesNotContain("/cli-", "picocli", "jline", "snakeyaml", "amqp", "rabbitmq", "kv-archive")
                .doesNotContain("bcprov", "postgresql", "mariadb", "HikariCP", "kv-telemetry")
                .doesNotContain("sdk-core", "aws-", "s3-", "reactive-streams")
                .doesNotContain("gateway", "vertx", "http2");
    }

    private String kvctl(String... words) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(JAVA, "@" + app.resolve("kvctl")));
        line.addAll(List.of(words));
        return run(line);
    }

    /** Runs a command that must succeed, and returns its output. */
    private static String run(List<String> line) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "output", "");
        ProcessBuilder builder =
                new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile());
        // Java reads this itself, so that it holds for the processes that kvctl starts, too.
        builder.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        int code = builder.start().waitFor();
        String printed = Files.readString(output, StandardCharsets.UTF_8);
        assertThat(code).as("%s printed: %s", line, printed).isZero();
        return printed;
    }
}
