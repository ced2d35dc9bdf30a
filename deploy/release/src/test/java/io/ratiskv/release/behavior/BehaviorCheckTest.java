package io.ratiskv.release.behavior;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the check in a small repository, whose working tree begins as a copy of its only release. */
@Tag("extended")
class BehaviorCheckTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String TEST_FILE = "m/src/test/java/SomeIT.java";
    private static final String TESTS = """
            import org.junit.jupiter.api.*;
            class SomeIT {
                io.ratiskv.client.KvClient client;
                @Test void kept() { Math.abs(1); }
                @Test void slower() { Math.abs(2); }
                @Test void changed() { Math.abs(3); }
                @Test void disabled() { Math.abs(4); }
                @Test void removed() { Math.abs(5); }
            }
            """;

    @TempDir
    Path root;

    @BeforeEach
    void make_a_release() throws Exception {
        write("pom.xml", "<module>cli</module><module>m</module>");
        for (String module : List.of("cli", "m")) {
            write(module + "/pom.xml", "<version>1</version></parent><artifactId>" + module + "</artifactId>");
            write("target/released/class-paths/" + module, CLASS_PATH);
        }
        write("bin/build", "");
        write("cli/target/kvctl.classpath", "");
        write("deploy/release/releases.txt", "release 0.1 HEAD");
        write(TEST_FILE, TESTS);
        write("m/src/test/java/LongIT.java", """
                import org.junit.jupiter.api.*;
                class LongIT {
                    io.ratiskv.client.KvClient client;
                    @Test @Tag("soak") void example() { new java.io.File("kv-client/examples/tested/run"); }
                }
                """);
        write("kv-client/examples/tested/run", "true");
        write("kv-client/examples/untested/run", "true");
        String commit = "git init -q && git add bin deploy kv-client m pom.xml cli/pom.xml"
                + " && git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -qm Release";
        assertThat(run(List.of("sh", "-c", commit))).endsWith("exit code 0");
    }

    @Test
    void a_released_test_runs_only_if_the_checkout_has_changed_disabled_or_removed_it() throws Exception {
        write(
                TEST_FILE,
                TESTS.replace("void slower", "@Tag(\"soak\") void slower")
                        .replace("abs(3)", "abs(-3)")
                        .replace("void disabled", "@Disabled void disabled")
                        .replace("@Test void removed", "void removed"));

        assertThat(check("all", "m")).endsWith("exit code 0");
        assertThat(Files.readAllLines(root.resolve("target/released/0.1/m.results")))
                .containsExactlyInAnyOrder(
                        "SomeIT#changed SUCCESSFUL", "SomeIT#disabled SUCCESSFUL", "SomeIT#removed SUCCESSFUL");
    }

    @Test
    void a_step_with_nothing_to_run_starts_no_test_and_does_not_pass() throws Exception {
        assertThat(check("all", "m"))
                .contains("left out  m SomeIT: is the same in this checkout", "No test has run")
                .doesNotContain("running")
                .endsWith("exit code 2");
    }

    @Test
    void a_named_release_is_selected_whole() throws Exception {
        assertThat(check("--list", "0.1"))
                .contains("selected  m SomeIT: 5 of 5 tests", "selected  kv-client/examples/tested run");
    }

    @Test
    void an_example_is_left_out_only_if_a_test_of_the_checkout_runs_it_unchanged() throws Exception {
        assertThat(check("--list"))
                .contains("left out  kv-client/examples/tested run", "selected  kv-client/examples/untested run");

        write("kv-client/examples/tested/run", "false");
        assertThat(check("--list")).contains("selected  kv-client/examples/tested run");
    }

    private String check(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(Jvms.JAVA));
        command.addAll(Jvms.FRUGAL);
        command.addAll(List.of("-cp", CLASS_PATH, BehaviorCheck.class.getName()));
        command.addAll(List.of(arguments));
        return run(command);
    }

    private String run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(root.toFile());
        // A hook of Git names the real repository in these variables.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return output + "exit code " + process.waitFor();
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
