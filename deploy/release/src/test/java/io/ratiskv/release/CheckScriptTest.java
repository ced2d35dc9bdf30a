package io.ratiskv.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code ./check} with a script in place of Maven. */
@DisabledOnOs(OS.WINDOWS)
class CheckScriptTest {
    @TempDir
    Path root;

    @BeforeEach
    void check_out() throws IOException {
        write("check", Files.readString(Path.of("../../check")));
        write("module/pom.xml", "");
        for (String program : List.of("mvnw", ".ci/extended-tests", ".ci/soak-tests")) {
            write(program, "#!/bin/sh\necho \"$0 $MAVEN_ARGS\" >> calls\n[ ! -e output ] || cat output\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"basic", "extended", "fast", "module -Dtest=SomeTest"})
    void maven_gets_the_seed_of_the_pauses_and_omits_real_time_tests(String arguments) throws Exception {
        assertThat(check("--pauses=7 " + arguments)).endsWith("exit code 0");

        assertThat(root.resolve("calls")).content().contains("-Dtests.pauses=7 ", "-DexcludedGroups=real-time ");
    }

    @Test
    void a_random_seed_is_printed() throws Exception {
        String seed = check("--pauses basic").replaceFirst("(?s).*--pauses=(\\d+).*", "$1");

        assertThat(root.resolve("calls")).content().contains("-Dtests.pauses=" + seed + " ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--pauses=x basic", "--pauses= basic", "--pauses faults", "--pauses faults --minutes 5"})
    void an_invalid_seed_and_a_soak_round_with_pauses_are_refused(String arguments) throws Exception {
        assertThat(check(arguments)).endsWith("exit code 2");

        assertThat(root.resolve("calls")).doesNotExist();
    }

    @Test
    void the_basic_tier_fails_if_a_test_fails_although_maven_continues() throws Exception {
        write("output", "[ERROR] Tests run: 2, Failures: 1, Errors: 0, Skipped: 0\n[INFO] BUILD SUCCESS\n");

        assertThat(check("basic")).endsWith("exit code 1");
        assertThat(root.resolve("calls")).content().doesNotContain("pauses", "real-time");
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
    }

    private String check(String arguments) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("bash", root.resolve("check").toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments.split(" ")));
        builder.environment().remove("MAVEN_ARGS");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return output + "exit code " + process.waitFor();
    }
}
