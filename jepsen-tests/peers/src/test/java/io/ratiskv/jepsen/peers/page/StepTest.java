package io.ratiskv.jepsen.peers.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.peers.PeersCommand;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class StepTest {
    /** A mistyped option would otherwise end the run after an hour. */
    @Test
    void every_step_of_the_real_run_can_be_parsed() {
        assertThat(Step.all(false))
                .isNotEmpty()
                .allSatisfy(step -> new CommandLine(PeersCommand.class)
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .parseArgs(step.arguments().toArray(String[]::new)));
    }

    @Test
    void each_round_starts_with_another_store() {
        assertThat(Step.all(false))
                .filteredOn(step -> step.benchmark().equals("stores"))
                .map(step -> step.store().charAt(0))
                .containsExactly('o', 'e', 'z', 'e', 'z', 'o', 'z', 'o', 'e');
    }
}
