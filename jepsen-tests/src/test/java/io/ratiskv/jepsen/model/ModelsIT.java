package io.ratiskv.jepsen.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.fault.Commands;
import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches all states of the models; their README explains the flags. */
class ModelsIT {
    private static final int TIMEOUT_MINUTES = 30;

    /** The verifier is executed here, which a directory in memory may not allow. */
    @TempDir(factory = TempDirFactory.Standard.class)
    Path directory;

    @BeforeEach
    void requireTools() {
        RequiredTools.require(Commands.exists("spin") && Commands.exists("gcc"), "spin and gcc must be installed");
    }

    @ParameterizedTest
    @CsvSource({
        "election, AHEAD=1",
        "election, AHEAD=3 WRITE=8",
        "founding, WIPES=1",
        "members, N=2 FOUNDERS=1 CHANGES=2",
        "members, N=3 FOUNDERS=3 CHANGES=2 TERMS=2",
        "members, CHANGES=2 TERMS=1 WIPES=0",
        "members, FOUNDERS=15 TERMS=1",
        "members, N=3 FOUNDERS=3 CHANGES=2 TERMS=2 SAFETY_ONLY EAGER SELF_REMOVAL"
    })
    void the_rules_hold_in_a_small_model(String model, String flags) throws Exception {
        assertHolds(search(model, flags, "-O0"));
    }

    @ParameterizedTest
    @Tag("soak")
    @CsvSource({
        "founding, WIPES=3",
        "members, N=3 FOUNDERS=1 CHANGES=3",
        "members, CHANGES=2 TERMS=2 WIPES=0",
        "members, TERMS=2",
        "members, N=5 FOUNDERS=15 TERMS=1",
        "members, N=5 FOUNDERS=31 TERMS=1",
        "members, TERMS=2 SAFETY_ONLY EAGER SELF_REMOVAL"
    })
    void the_rules_hold_in_a_larger_model(String model, String flags) throws Exception {
        assertHolds(search(model, flags, "-O2"));
    }

    @ParameterizedTest
    @CsvSource({
        "election, RESETS, now|attempts",
        "election, RIVALS AHEAD=3 WRITE=8, candidate",
        "election, IMPATIENT AHEAD=3 WRITE=8, candidate",
        "founding, ONE_ROUND WIPES=1, group",
        "members, KNOWN_ONLY CHANGES=2 TERMS=1 WIPES=0, electsLeader",
        "members, MUTE N=2 FOUNDERS=1 CHANGES=2, electsLeader",
        "members, LEAVES N=2 FOUNDERS=1 CHANGES=2, doneCur",
        "members, EAGER FOUNDERS=15 TERMS=1, electsLeader",
        "members, SELF_REMOVAL FOUNDERS=15 TERMS=1, electsLeader",
        "members, LATE_CANCEL N=3 FOUNDERS=3 CHANGES=2 TERMS=2 SAFETY_ONLY, cur",
        "members, SAME_ID N=3 FOUNDERS=3 CHANGES=2 TERMS=2 SAFETY_ONLY, led|doneTerm",
        "members, BLIND N=3 FOUNDERS=3 CHANGES=2 TERMS=2 SAFETY_ONLY, led|doneTerm"
    })
    void a_model_without_one_rule_violates_its_assertion(String model, String flags, String variable) throws Exception {
        assertThat(search(model, flags, "-O0")).containsPattern("assertion violated .*\\b(" + variable + ")\\b");
    }

    private static void assertHolds(String report) {
        assertThat(report).contains("errors: 0").doesNotContain("Search not completed", "too small");
    }

    private String search(String model, String flags, String optimization) throws IOException, InterruptedException {
        Files.copy(Path.of("models", model + ".pml"), directory.resolve("model.pml"));
        run(("spin -D" + flags.replace(" ", " -D") + " -a model.pml").split(" ", -1));
        run("gcc", optimization, "-w", "-DSAFETY", "-DNOREDUCE", "-DMEMLIM=2048", "-o", "pan", "pan.c");
        return run(directory.resolve("pan").toString(), "-E", "-n", "-m100000", "-w22");
    }

    private String run(String... command) throws IOException, InterruptedException {
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES))
                    .as("%s ends", command[0])
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        String printed = Files.readString(output);
        assertThat(process.exitValue()).as("%s", printed).isZero();
        return printed;
    }
}
