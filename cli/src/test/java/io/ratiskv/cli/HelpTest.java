package io.ratiskv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.session.ClientFactory;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the help of commands. */
final class HelpTest {
    @Test
    void command_help_lists_its_own_options_and_refers_to_the_main_help_for_global_options() {
        assertThat(printed("help", "status"))
                .contains("--watch", "'kvctl help' lists them", "Examples:")
                .doesNotContain("--certificates");
        assertThat(printed("help", "member", "add")).contains("--raft").doesNotContain("--certificates");
        assertThat(printed("help"))
                .contains("--certificates", "--endpoints")
                .doesNotContain("--write-out", "lists them");
    }

    @Test
    void the_main_help_lists_every_command_once_in_groups_that_begin_with_the_keys() {
        String help = printed("--help");

        assertThat(help)
                .containsSubsequence("Keys:", "  put ", "Local clusters:", "  up ", "Global options:", "--endpoints");
        assertThat(help.lines().filter(line -> line.endsWith(":"))).startsWith("Keys:");
        assertThat(Kvctl.describe().getSubcommands().values())
                .allSatisfy(command -> assertThat(help.lines())
                        .filteredOn(line -> line.matches("  " + command.getCommandName() + "[ ,].*"))
                        .hasSize(1));
        assertThat(printed("member", "--help")).contains("Commands:", "  add ").doesNotContain("Keys:");
    }

    @Test
    void only_required_options_are_marked_as_required() {
        assertThat(printed("help", "snapshot", "schedule"))
                .containsOnlyOnce("Required. ")
                .containsPattern("--directory=\\S+\\s+Required\\. ");
    }

    private static String printed(String... arguments) {
        return TestConsole.run(Path.of(""), Map.of(), "", ClientFactory.OVER_NETWORK, arguments)
                .expect(0)
                .out();
    }
}
