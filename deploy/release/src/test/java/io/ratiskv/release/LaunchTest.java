package io.ratiskv.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the launchers and their error messages, with a script that prints its arguments in place of Java. */
@DisabledOnOs(OS.WINDOWS) // These launchers need bash.
class LaunchTest {
    private static final Path DIST = Path.of("src/dist");

    @TempDir
    Path directory;

    private Path root;
    private Path java;

    @BeforeEach
    void unpack() throws IOException {
        root = directory.toRealPath().resolve("größe 1");
        try (Stream<Path> files = Files.walk(DIST)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path to = root.resolve(DIST.relativize(file).toString());
                Files.createDirectories(to.getParent());
                Files.copy(file, to);
            }
        }
        for (String jar : List.of("cli-1.jar", "a.jar", "b.jar")) {
            Files.writeString(root.resolve("lib").resolve(jar), "12345");
        }
        Files.writeString(root.resolve("lib/kvctl.classpath"), "a.jar\n10\n");
        Files.writeString(root.resolve("lib/member.classpath"), "a.jar:b.jar\n10\n");
        Files.writeString(root.resolve("lib/gateway.classpath"), "b.jar\n5\n");
        java = java("25.0.3");
    }

    @Test
    void a_collector_in_the_options_deselects_that_of_the_launcher() throws Exception {
        assertThat(run(root.resolve("bin/ratis-kv-server"), Map.of("RATISKV_JAVA_OPTS", "-XX:+UseG1GC")))
                .contains(" -XX:-UseParallelGC -XX:+UseG1GC ");
        assertThat(run(root.resolve("bin/kvctl"), Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC")))
                .contains(" -XX:-UseSerialGC -XX:-UseParallelGC -XX:+UseParallelGC ");
    }

    @Test
    void a_complete_release_starts_from_any_directory_and_through_a_symbolic_link() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("server"), root.resolve("bin/ratis-kv-server"));
        assertThat(run(link, Map.of("RATISKV_JAVA_OPTS", "-Xmx2g -Da=b"), "--member.id=n1"))
                .startsWith("0 ")
                .contains(" -Xmx1g ", " -Xmx2g -Da=b -cp " + root + "/lib/a.jar:" + root + "/lib/b.jar ")
                .endsWith("KvServerMain --member.id=n1\n");
        assertThat(run(root.resolve("bin/kvctl"), Map.of(), "status"))
                .startsWith("0 ")
                .contains(" -cp " + root + "/lib/cli-1.jar:" + root + "/lib/a.jar ")
                .endsWith("Kvctl status\n");
    }

    @Test
    void a_gateway_starts_with_its_own_jars_and_options() throws Exception {
        Path gateway = root.resolve("bin/ratis-kv-gateway");
        assertThat(run(gateway, Map.of("RATISKV_GATEWAY_JAVA_OPTS", "-Xmx1g"), "--gateway.member=a:1"))
                .startsWith("0 @" + root + "/lib/gateway.options ")
                .endsWith(" -Xmx512m -Xmx1g -cp " + root
                        + "/lib/b.jar io.ratiskv.gateway.GatewayMain --gateway.member=a:1\n");
        assertThat(run(root.resolve("bin/kvctl"), Map.of(), "up"))
                .contains(" -Dkvctl.gateway.classpath=" + root + "/lib/b.jar ");
    }

    @Test
    void the_class_archive_is_reused_unless_the_options_the_jars_or_the_archive_have_changed() throws Exception {
        Path server = root.resolve("bin/ratis-kv-server");
        String first = run(server, Map.of());
        assertThat(first).contains(" -XX:+RecordDynamicDumpInfo ").doesNotContain("SharedArchiveFile");
        Matcher file = Pattern.compile("-Dratiskv\\.class-archive=(\\S+)").matcher(first);
        assertThat(file.find()).isTrue();
        Path archive = Files.writeString(Path.of(file.group(1) + "-7.jsa"), "classes");
        assertThat(run(server, Map.of()))
                .contains(" -XX:SharedArchiveFile=" + archive + " ")
                .doesNotContain("RecordDynamicDumpInfo");
        assertThat(run(server, Map.of("RATISKV_JAVA_OPTS", "-XX:+UseZGC")))
                .as("classes that were kept with other options do not fit")
                .contains(" -XX:+RecordDynamicDumpInfo ");

        Files.writeString(archive, "cut");
        assertThat(run(server, Map.of()))
                .as("Java ends with a signal if they are cut off")
                .contains(" -XX:+RecordDynamicDumpInfo ");
        Files.writeString(archive, "classes");

        Files.delete(root.resolve("lib/b.jar"));
        Files.writeString(root.resolve("lib/b.jar"), "other");
        assertThat(run(server, Map.of())).contains(" -XX:+RecordDynamicDumpInfo ");
    }

    @Test
    void flight_recording_disables_the_class_archive() throws Exception {
        for (String variable : List.of("RATISKV_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS")) {
            assertThat(run(
                            root.resolve("bin/ratis-kv-server"),
                            Map.of(variable, "-XX:StartFlightRecording=filename=a.jfr")))
                    .startsWith("0 ")
                    .doesNotContain("RecordDynamicDumpInfo");
        }
    }

    @Test
    void a_jvm_without_class_archive_support_starts_without_the_archive() throws Exception {
        Files.writeString(
                java.resolve("bin/java"),
                "#!/bin/sh\ncase \"$*\" in *RecordDynamicDumpInfo*) exit 1 ;; esac\necho \"$@\"\n");
        assertThat(run(root.resolve("bin/ratis-kv-server"), Map.of()))
                .startsWith("0 ")
                .doesNotContain("class-archive");
    }

    @Test
    void a_missing_outdated_or_broken_java_is_reported_with_the_reason() throws Exception {
        java = directory;
        assertThat(refusal()).startsWith("JAVA_HOME is " + directory + ", where there is no bin/java: set it to");
        java = java("21.0.2");
        assertThat(refusal())
                .isEqualTo(
                        java
                                + "/bin/java is Java 21, which is too old: install Java 25 or newer, or set JAVA_HOME to one\n");
        java = java("1.8.0_392");
        assertThat(refusal()).contains("is Java 8, which is too old");
        Files.delete(java.resolve("release"));
        assertThat(refusal()).contains("/bin/java does not run: ");
    }

    @Test
    void an_incomplete_release_is_reported_with_a_remedy() throws Exception {
        Files.writeString(root.resolve("lib/a.jar"), "123");
        assertThat(refusal()).startsWith(root + "/lib is not complete: unpack the release again");
        Files.delete(root.resolve("lib/a.jar"));
        assertThat(refusal()).startsWith(root + "/lib/a.jar is missing: unpack the release again");
        Files.delete(root.resolve("lib/member.classpath"));
        assertThat(refusal()).contains("is missing: unpack the release again");
        Files.delete(root.resolve("lib/launch.sh"));
        assertThat(refusal()).startsWith(root + " is not complete: unpack the release again");
    }

    /** The message of both programs, without their names; it is one line. */
    private String refusal() throws IOException, InterruptedException {
        String output = run(root.resolve("bin/ratis-kv-server"), Map.of());
        assertThat(output).startsWith("6 ratis-kv-server: ").hasLineCount(1);
        assertThat(run(root.resolve("bin/kvctl"), Map.of()))
                .startsWith("6 kvctl: ")
                .hasLineCount(1);
        return output.substring("6 ratis-kv-server: ".length());
    }

    private Path java(String version) throws IOException {
        Path home = directory.resolve("java-" + version);
        Path program = Files.createDirectories(home.resolve("bin")).resolve("java");
        Files.writeString(program, "#!/bin/sh\n[ \"$1\" = -version ] || echo \"$@\"\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
        return home;
    }

    /** Exit code and what was printed. */
    private String run(Path program, Map<String, String> environment, String... words)
            throws IOException, InterruptedException {
        List<String> line = Stream.concat(Stream.of("bash", program.toString()), Stream.of(words))
                .toList();
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", System.getenv("PATH"));
        builder.environment().put("JAVA_HOME", java.toString());
        builder.environment().put("XDG_CACHE_HOME", directory.toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() + " " + output;
    }
}
