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

/** Tests {@code .ci/test-times} with a script in place of Git. */
@DisabledOnOs(OS.WINDOWS)
class TestTimesScriptTest {
    private static final String TABLE = ".ci/test-times.tsv";

    @TempDir
    Path root;

    @BeforeEach
    void check_out() throws IOException {
        write(".ci/test-times", Files.readString(Path.of("../../.ci/test-times")));
        write(TABLE, "earlier");
        write("bin/git", "#!/bin/sh\nif [ \"$1\" = diff ]; then [ ! -e changed ]; else echo abc; fi");
    }

    @Test
    void the_table_has_a_line_for_each_class_and_tier_with_tests() throws Exception {
        report("m/n/target/failsafe-reports/TEST-p.AIT-extended.xml", 2, "61.26");
        report("m/target/surefire-reports/TEST-p.BTest-extended.xml", 1, "4");
        report("m/target/surefire-reports/TEST-p.BTest.xml", 30, "0.04");
        report("m/target/surefire-reports/TEST-p.EmptyTest.xml", 0, "0");

        assertThat(times("--write")).endsWith("exit code 0");
        assertThat(Files.readAllLines(root.resolve(TABLE)))
                .containsExactly(
                        "class\tmodule\ttier\ttests\tseconds\tcommit",
                        "BTest\tm\tbasic\t30\t0.0\tabc",
                        "BTest\tm\textended\t1\t4.0\tabc",
                        "AIT\tm/n\textended\t2\t61.3\tabc");
    }

    @Test
    void the_table_marks_a_checkout_with_uncommitted_changes() throws Exception {
        report("m/target/surefire-reports/TEST-p.BTest.xml", 1, "1");
        write("changed", "");
        times("--write");

        assertThat(root.resolve(TABLE)).content().endsWith("\tabc-dirty\n");
    }

    @Test
    void the_times_are_only_printed_unless_the_table_is_requested() throws Exception {
        report("m/target/surefire-reports/TEST-p.BTest.xml", 3, "12");

        assertThat(times()).containsPattern("BTest +m +basic +12 +3").endsWith("exit code 0");
        assertThat(times("--writ")).contains("[--write]").endsWith("exit code 2");
        assertThat(root.resolve(TABLE)).hasContent("earlier");
    }

    @Test
    void the_table_is_kept_if_there_are_no_reports() throws Exception {
        assertThat(times("--write")).contains("no test reports").endsWith("exit code 1");
        assertThat(root.resolve(TABLE)).hasContent("earlier");
    }

    private void report(String file, int tests, String seconds) throws IOException {
        write(
                file,
                "<?xml version=\"1.0\"?>\n<testsuite name=\"a\" time=\"%s\" tests=\"%d\">".formatted(seconds, tests));
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
    }

    private String times(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("sh", root.resolve(".ci/test-times").toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().merge("PATH", root.resolve("bin").toString(), (path, bin) -> bin + ":" + path);
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return output + "exit code " + process.waitFor();
    }
}
