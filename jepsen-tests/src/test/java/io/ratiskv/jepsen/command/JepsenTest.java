package io.ratiskv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.run.Preset;
import io.ratiskv.jepsen.run.RunPlan;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class JepsenTest {
    private final StringWriter output = new StringWriter();

    @Test
    void a_long_run_is_split_into_equal_rounds_with_successive_seeds() {
        List<RunPlan> rounds = rounds("run", "--minutes", "7", "--seed=5");

        assertThat(rounds).extracting(RunPlan::name).containsExactly("run-1", "run-2", "run-3");
        assertThat(rounds).extracting(RunPlan::seed).containsExactly(5L, 6L, 7L);
        assertThat(rounds).extracting(RunPlan::duration).containsOnly(Duration.ofSeconds(140));
    }

    @Test
    void options_override_a_preset() {
        RunPlan plan = rounds("run", "--preset=leases", "--seed=1", "--rate=50").get(0);

        assertThat(plan).isEqualTo(Preset.LEASES.plan(1).opsPerSecond(50));
    }

    @ParameterizedTest
    @EnumSource(Preset.class)
    void the_command_in_a_report_repeats_the_plan(Preset preset) {
        RunPlan plan = preset.plan(7).named("run");

        assertThat(rounds(plan.command().substring("bin/jepsen ".length()).split(" ")))
                .containsExactly(plan);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run --sead=1",
                "run --members=2",
                "run --faults=earthquake",
                "run --workloads=sett",
                "run --seconds=0",
                "run --secure --host-names",
                "matrix --only=none",
                "show"
            })
    void invalid_arguments_exit_with_2(String arguments) {
        assertThat(execute(arguments.split(" "))).isEqualTo(2);
    }

    @Test
    void the_help_lists_presets_workloads_and_faults() {
        assertThat(execute("help")).isZero();
        assertThat(execute("help", "run")).isZero();

        assertThat(output.toString()).contains("matrix", "HEALING", "register", "slow-dns");
    }

    private int execute(String... arguments) {
        return Jepsen.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(arguments);
    }

    private static List<RunPlan> rounds(String... arguments) {
        RunCommand run = Jepsen.commandLine()
                .parseArgs(arguments)
                .subcommand()
                .commandSpec()
                .commandLine()
                .getCommand();
        return run.rounds();
    }
}
