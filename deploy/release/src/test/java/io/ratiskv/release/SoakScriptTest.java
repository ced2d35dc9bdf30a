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
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code .ci/soak-tests} with scripts in place of the build. Each class takes an hour of the shell's clock. */
@DisabledOnOs(OS.WINDOWS)
class SoakScriptTest {
    @TempDir
    Path root;

    @BeforeEach
    void check_out() throws IOException {
        write(".ci/soak-tests", Files.readString(Path.of("../../.ci/soak-tests")));
        write(".ci/previous-release", "echo /previous");
        write(".ci/soak-steps", "printf 'class m AIT\\nclass m BTest\\nshortened cli\\n'");
        write(".ci/prebuilt.sh", """
                git() { [[ $1 == diff ]] || echo abc; }
                install_jars() { :; }
                wait() { [[ $step != class* ]] || SECONDS=$((SECONDS + 3600)); builtin wait "$@"; }
                test_module() {
                    echo "$@" >> calls
                    [ ! -e during-test ] || . ./during-test
                    echo "[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: ${skipped:-1}"
                    [ ! -e broken ]
                }
                """);
    }

    @Test
    void each_call_continues_the_round_and_the_next_round_has_new_seeds() throws Exception {
        assertThat(soak("--minutes 30")).endsWith("1 passed, 0 failed, 2 not run.\nexit code 0");
        assertThat(soak("--minutes=90")).contains("3 passed, 0 failed, 0 not run");
        assertThat(soak("--minutes 0")).contains("3 passed, 0 failed, 0 not run");
        assertThat(soak("--minutes 30")).contains("a new round", "1 passed, 0 failed, 2 not run");

        List<String> calls = Files.readAllLines(root.resolve("calls"));
        assertThat(calls).hasSize(4).doesNotHaveDuplicates();
        assertThat(calls.get(2)).startsWith("cli ").contains("-Dintegration.tags=shortened & !soak");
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
    void a_failed_step_keeps_its_seed_when_it_is_selected_and_in_the_next_round() throws Exception {
        write(".ci/soak-steps", "echo class m AIT");
        write("broken", "");
        soak("--minutes 30");
        soak("--only AIT");
        assertThat(soak("--minutes 30")).contains("a new round");

        List<String> calls = Files.readAllLines(root.resolve("calls"));
        assertThat(calls).hasSize(3).containsOnly(calls.get(0));
    }

    @Test
    void another_checkout_continues_the_round_from_the_table_alone() throws Exception {
        String begun = "step\tresult\tseconds\tseed\tcommit\nclass m AIT\tpassed\t12\t7\tdef\n";
        write(".ci/soak-results.tsv", begun + "class m DeletedIT\tfailed\t1\t8\tdef\n");

        assertThat(soak("--minutes 30")).contains("2 passed, 0 failed, 1 not run");
        assertThat(root.resolve(".ci/soak-results.tsv"))
                .content()
                .matches(begun + "class m BTest\tpassed\t\\d{4}\t\\d+\tabc\nshortened cli\tnot run\n");
    }

    @Test
    void mutants_that_were_detected_run_again_only_with_another_digest() throws Exception {
        write(".ci/soak-steps", "echo shortened cli; echo mutants m AIT 1");
        write("broken", "");
        soak("--minutes 30");
        Files.delete(root.resolve("broken"));
        assertThat(soak("--minutes 30")).contains("a new round", "mutants m AIT 1: passed");
        assertThat(soak("--minutes 30")).contains("a new round", "unchanged  mutants m AIT 1");

        write(".ci/soak-steps", "echo shortened cli; echo mutants m AIT 2");
        assertThat(soak("--minutes 30")).contains("mutants m AIT 2: passed");
    }

    @Test
    void a_seeded_step_runs_only_the_randomized_classes() throws Exception {
        write(".ci/soak-steps", "echo seeded m");
        write("m/src/test/java/RandomTest.java", "import io.ratiskv.testing.TestSeed;");
        write("m/src/test/java/PlainTest.java", "");
        soak("--minutes 30");

        assertThat(root.resolve("calls")).content().contains(" -Dtest=RandomTest* ");
    }

    @Test
    void a_step_fails_if_all_its_tests_are_skipped() throws Exception {
        write("during-test", "skipped=2");

        assertThat(soak("--only AIT")).contains("0 passed, 1 failed");
    }

    @Test
    void a_signal_ends_the_running_step_without_a_result() throws Exception {
        write("during-test", "kill $$; for _ in {1..50}; do sleep 0.1; done; touch survived");

        assertThat(soak("--only AIT")).endsWith("exit code 130");
        assertThat(root.resolve("survived")).doesNotExist();
        assertThat(soak("--minutes 0")).contains("3 not run");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_concurrent_call_is_rejected() throws Exception {
        write("during-test", "bash .ci/soak-tests --only shortened 2> second || true");

        assertThat(soak("--only AIT")).contains("1 passed, 0 failed");
        assertThat(root.resolve("second")).content().contains("already running");
    }

    @Test
    void an_invalid_selection_is_rejected_before_the_build() throws Exception {
        for (String arguments : List.of("--only (", "--only", "--only --failed", "--failed")) {
            assertThat(soak(arguments)).doesNotContain("Building").endsWith("exit code 2");
        }
    }

    @Test
    void the_steps_include_classes_whose_tag_is_inherited_or_on_an_annotation() throws IOException {
        String tests = "m/src/test/java/";
        write(tests + "Base.java", "abstract class Base { @Tag(\"soak\") @Test void a() {} }");
        write(tests + "HeirIT.java", "class HeirIT extends Base {}");
        write(tests + "OnEach.java", "@Tag(\"shortened\") @ParameterizedTest @interface OnEach {}");
        write(tests + "EachIT.java", "class EachIT { @Nested class In { @OnEach void a() {} } }");
        write(tests + "PlainTest.java", "\nimport net.jqwik.api.Property; class PlainTest { @Property void a() {} }");

        assertThat(SoakSteps.of(root)).containsExactly("class m HeirIT", "seeded m", "shortened m");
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
