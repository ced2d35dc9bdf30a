package io.ratiskv.cli;

import static io.ratiskv.testing.Jvms.JAVA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lays out the image's {@code /app} from this build's jars and runs kvctl from it, as {@code kubectl exec} does. There,
 * native libraries are outside the jars, and Java has only the image's modules.
 */
class ImageFilesIT {
    private static final Path IMAGE = Path.of("..", "deploy", "src", "image");
    private static final Path TARGET = Path.of("target");

    @TempDir
    Path directory;

    private String modules = "";
    private Path cluster = Path.of("");

    @BeforeEach
    void lay_out() throws Exception {
        cluster = directory.resolve("cluster");
        // Stands in for the jar of the module deploy, which this module does not depend on.
        Path own = directory.resolve("deploy.jar");
        new JarOutputStream(Files.newOutputStream(own), new Manifest()).close();
        String jars = only(TARGET, "cli-*.jar").getFileName() + ":"
                + Files.readString(TARGET.resolve("member.classpath")).strip() + ":"
                + Files.readString(TARGET.resolve("kvctl.classpath")).strip() + ":"
                + Files.readString(TARGET.resolve("gateway.classpath")).strip();
        String classPath = Stream.of(jars.split(":"))
                .distinct()
                .map(jar -> TARGET.resolve(jar).toString())
                .collect(Collectors.joining(":"));
        Path root = directory.resolve("root");
        Path cachedLayers = Files.createDirectories(directory.resolve("jib-cache/layers"));
        modules = run(List.of(
                        JAVA,
                        "-XX:TieredStopAtLevel=1",
                        IMAGE.resolve("java/io/ratiskv/deploy/image/ImageRoot.java")
                                .toString(),
                        "--app-only",
                        root.toString(),
                        own.toString(),
                        classPath,
                        IMAGE.resolve("app/kvctl").toString(),
                        IMAGE.resolve("app/gateway.options").toString(),
                        TARGET.toString()))
                .strip();
        assertThat(cachedLayers).as("the layers of an earlier image").doesNotExist();
        for (Path file : List.of(root.resolve("app/kvctl"), root.resolve("app/gateway"))) {
            Files.writeString(file, Files.readString(file).replace("/app/", root.resolve("app") + "/"));
        }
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
        kvctl("up", "--nodes=1", "--dir", cluster.toString(), "--base-port=" + port, "--set=storage.min-free-bytes=0");
        String backup = directory.resolve("monday.backup").toString();
        assertThat(kvctl("snapshot", "save", backup, endpoints, "--timeout=60s"))
                .contains("saved");
        assertThat(kvctl("snapshot", "verify", backup)).contains("good: ");
        String data = "--data-dir=" + directory.resolve("restored");
        assertThat(kvctl("snapshot", "restore", backup, data, "--member=kv-0", "--new-cluster-id=kv-2"))
                .contains("restored");
        assertThatMembersLoadNoLibraryOfKvctl();
        assertTheGatewayServes(port, port + 1);
    }

    private void assertTheGatewayServes(int memberPort, int port) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        JAVA,
                        "--limit-modules=" + modules,
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "@" + directory.resolve("root/app/gateway"))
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
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(IOException.class)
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
            assertThat(gateway.onExit().get(1, TimeUnit.MINUTES).exitValue()).isZero();
        } finally {
            gateway.destroyForcibly();
        }
    }

    /** Returns the output of a gateway that must exit with this code. */
    private String refusal(ProcessBuilder builder, int exitCode) throws Exception {
        Path output = directory.resolve("refusal.log");
        Process gateway = builder.redirectOutput(output.toFile()).start();
        try {
            assertThat(gateway.onExit().get(1, TimeUnit.MINUTES).exitValue()).isEqualTo(exitCode);
        } finally {
            gateway.destroyForcibly();
        }
        return Files.readString(output);
    }

    /** Not a separate test, because laying out the files is slow. */
    private void assertThatMembersLoadNoLibraryOfKvctl() {
        assertThat(directory.resolve("root/app/kvctl"))
                .content()
                .contains("bcprov", "bcpkix", "bcutil", "postgresql", "mariadb", "HikariCP", "sdk-core");
        for (Path ofMembers : List.of(directory.resolve("root/app/class-path"), TARGET.resolve("member.classpath"))) {
            assertThat(ofMembers)
                    .content()
                    .contains("ratis-kv-server", "kv-console")
                    .doesNotContain("/cli-", "picocli", "jline", "snakeyaml", "amqp", "rabbitmq", "kv-archive")
                    .doesNotContain("bcprov", "postgresql", "mariadb", "HikariCP", "kv-telemetry")
                    .doesNotContain("sdk-core", "aws-", "s3-", "reactive-streams")
                    .doesNotContain("gateway", "vertx", "http2");
        }
    }

    private String kvctl(String... words) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(JAVA, "@" + directory.resolve("root/app/kvctl")));
        line.addAll(List.of(words));
        return run(line);
    }

    /** Runs a command that must succeed, and returns its output. */
    private String run(List<String> line) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "output", "");
        ProcessBuilder builder =
                new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile());
        if (!modules.isEmpty()) {
            // Java reads this itself, so that it holds for the processes that kvctl starts, too.
            builder.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 --limit-modules=" + modules);
        }
        int code = builder.start().waitFor();
        String printed = Files.readString(output, StandardCharsets.UTF_8);
        assertThat(code).as("%s printed: %s", line, printed).isZero();
        return printed;
    }

    private static Path only(Path in, String name) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(in, name)) {
            List<Path> jars = new ArrayList<>();
            found.forEach(jars::add);
            assertThat(jars).as("%s in %s", name, in).hasSize(1);
            return jars.get(0);
        }
    }
}
