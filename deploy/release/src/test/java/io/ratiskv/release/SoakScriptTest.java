package io.ratiskv.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code .ci/soak-tests} with scripts in place of the build. Each class takes an hour of the shell's clock. */
class SoakScriptTest {
    @TempDir
    Path root;

    @BeforeEach
    void check_out() throws IOException {
        write(".ci/soak-tests", Files.readString(Path.of("../../.ci/soak-tests")));
        write(".ci/previous-release", "echo /previous");
        write(".ci/soak-steps", "printf 'class m AIT\\nclass m BTest\\nbehavior 0.5 cli\\n'");
        write("deploy/release/check-behavior", "echo behavior \"$@\" >> calls");
        write(".ci/prebuilt.sh", """
                git() { echo abc; }
                install_jars() { :; }
                test_module() { echo "$@" >> calls; SECONDS=$((SECONDS + 3600)); [ ! -e broken ]; }
                """);
    }

    @Test
    void each_call_continues_the_round_and_the_next_round_has_new_seeds() throws Exception {
        assertThat(soak("--minutes 30")).endsWith("1 passed, 0 failed, 2 not run.\nexit code 0");
        assertThat(soak("--minutes=90")).contains("3 passed, 0 failed, 0 not run");
        assertThat(soak("--minutes 0")).contains("3 passed, 0 failed, 0 not run");
        assertThat(soak("--minutes 30")).contains("a new round", "1 passed, 0 failed, 2 not run");

        List<String> calls = Files.readAllLines(root.resolve("calls"));
        assertThat(calls).hasSize(4).doesNotHaveDuplicates().contains("behavior 0.5 cli");
        assertThat(calls.get(3)).contains("-Dit.test=AIT", "-Dold.build=/previous");
    }

    @Test
    void a_failure_fails_the_round_until_its_step_passes_with_the_same_seed() throws Exception {
        write("broken", "");
        assertThat(soak("--only BTest"))
                .containsPattern("failed +class m BTest")
                .endsWith("exit code 1");
        Files.delete(root.resolve("broken"));

        assertThat(soak("--minutes 90")).contains("2 passed, 1 failed").endsWith("exit code 1");
        assertThat(soak("--failed")).contains("3 passed, 0 failed").endsWith("exit code 0");
        List<String> calls = Files.readAllLines(root.resolve("calls"));
        assertThat(calls).hasSize(4).endsWith(calls.get(0));
    }

    @Test
    void the_steps_include_classes_whose_tag_is_inherited_or_on_an_annotation() throws IOException {
        String tests = "m/src/test/java/";
        write(tests + "Base.java", "abstract class Base { @Tag(\"soak\") @Test void a() {} }");
        write(tests + "HeirIT.java", "class HeirIT extends Base {}");
        write(tests + "OnEach.java", "@Tag(\"shortened\") @ParameterizedTest @interface OnEach {}");
        write(tests + "EachIT.java", "class EachIT { @Nested class In { @OnEach void a() {} } }");
        write(tests + "PlainTest.java", "\nimport net.jqwik.api.Property; class PlainTest { @Property void a() {} }");

        assertThat(SoakSteps.of(root)).containsExactly("class m EachIT", "class m HeirIT", "seeded m");
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
    }

    private String soak(String arguments) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("bash", root.resolve(".ci/soak-tests").toString());
        builder.command().addAll(List.of(arguments.split(" ")));
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return output + "exit code " + process.waitFor();
    }
}
