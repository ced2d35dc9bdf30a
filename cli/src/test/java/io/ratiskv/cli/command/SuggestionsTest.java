package io.ratiskv.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.Kvctl;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class SuggestionsTest {
    private final CommandLine kvctl = Kvctl.describe();

    @Test
    void a_misspelled_or_abbreviated_command_is_suggested_and_an_unrelated_one_is_not() {
        Set<String> commands = kvctl.getSubcommands().keySet();

        assertThat(Suggestions.of("stauts", commands)).contains("status");
        assertThat(Suggestions.of("snap", commands)).contains("snapshot");
        assertThat(Suggestions.of("backup", commands)).contains("snapshot");
        assertThat(Suggestions.of("cleanup", commands)).isEmpty();
    }

    @Test
    void no_command_whose_help_begins_with_a_destructive_verb_is_suggested() {
        assertThat(withDescendants(kvctl)
                        .filter(command -> String.join(
                                        " ",
                                        command.getCommandSpec().usageMessage().description())
                                .matches("(Deletes|Removes|Discards|Revokes|Stops|Kills|Ends|Closes|Disables) .*"))
                        .map(CommandLine::getCommandName))
                .contains("del", "delete", "remove")
                .allSatisfy(name ->
                        assertThat(Suggestions.of(name + "x", Set.of(name))).isEmpty());
    }

    private static Stream<CommandLine> withDescendants(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream().flatMap(SuggestionsTest::withDescendants));
    }
}
