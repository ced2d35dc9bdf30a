package io.ratiskv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.command.Synonyms;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Parses every kvctl command line in the repository's Markdown files and in the help, without running it. This finds
 * unknown commands and options, missing arguments, and values of the wrong type, but not the values that a command
 * validates only when it runs. Upper-case words, shell variables and ellipses are placeholders for any value.
 */
final class DocumentedCommandsTest {
    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern ELLIPSIS = Pattern.compile("…|\\.\\.\\.");
    private static final Pattern PLACEHOLDER = Pattern.compile("[A-Z][A-Z_]*|\\$.*|" + ELLIPSIS);
    private static final CommandLine KVCTL = Kvctl.describe();

    @Test
    @Tag("extended")
    void every_command_line_in_the_markdown_files_parses() throws IOException {
        List<Path> pages = pages();
        assertThat(pages).contains(REPOSITORY.resolve("README.md"), REPOSITORY.resolve("docs/operate/kvctl.md"));
        List<String> problems = new ArrayList<>();
        for (Path page : pages) {
            problems.addAll(problems(REPOSITORY.relativize(page).toString(), Files.readString(page)));
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void every_example_in_the_help_parses() {
        assertThat(problemsInHelp(KVCTL)).isEmpty();
    }

    @Test
    void commands_are_found_in_every_notation() {
        String page = """
                Run `bin/kvctl up` or `kvctl saga
                retry|skip ID`, but not `kvctl.properties`. | `kvctl dump \\| gzip` |
                ```
                $ cat a | kvctl load - --format csv > log 2>&1 && kvctl get "a b" # kvctl comment
                kubectl exec kv-0 -- java @/app/kvctl member \\
                    list
                kvctl lock a -- sh -c 'kvctl del b; true'
                id="$(kvctl lease grant 1s)"; source <(kvctl completion)
                ln -s bin/kvctl /usr/bin/
                ```
                ```java
                // kvctl is no Java
                ```
                """;
        assertThat(DocumentedCommand.in(page))
                .extracting(command -> command.line() + " " + command.arguments())
                .containsExactly(
                        "1 [up]",
                        "1 [saga, retry, ID]",
                        "1 [saga, skip, ID]",
                        "2 [dump]",
                        "4 [load, -, --format, csv]",
                        "4 [get, a b]",
                        "5 [member, list]",
                        "7 [lock, a, --, sh, -c, kvctl del b; true]",
                        "7 [del, b]",
                        "8 [lease, grant, 1s]",
                        "8 [completion]");
    }

    @Test
    void mistakes_are_reported_with_file_and_line() {
        String page = """
                `kvctl gett a`
                `kvctl queue peak`
                `kvctl load --key-prefx`
                `kvctl lease revoke ID --forse`
                ```
                kvctl lease grant 30sec
                kvctl get a --consistency eventual
                kvctl member add n4
                kvctl get a b
                ```
                """;
        assertThat(problems("page.md", page))
                .extracting(problem -> problem.substring(0, problem.indexOf(": ")))
                .containsExactly(
                        "page.md:1",
                        "page.md:2",
                        "page.md:3",
                        "page.md:4",
                        "page.md:6",
                        "page.md:7",
                        "page.md:8",
                        "page.md:9");
    }

    @Test
    void placeholders_and_incomplete_mentions_are_accepted() {
        String page = """
                `kvctl member add`, `kvctl dump --to`, `kvctl cert issue … --kubernetes`, `kvctl COMMAND`
                ```
                kvctl lease grant TTL --id $ID -o FORMAT
                kvctl plan --fsync TIME
                kvctl member add …
                ```
                """;
        assertThat(problems("page.md", page)).isEmpty();
    }

    private static List<String> problemsInHelp(CommandLine command) {
        // Three spaces separate an example from its explanation.
        String examples = String.join(
                        "\n", command.getCommandSpec().usageMessage().footer())
                .replaceAll("(?m)(?<=\\S) {3}.*", "");
        List<String> problems =
                new ArrayList<>(problems(command.getCommandSpec().qualifiedName(), "```\n" + examples + "\n```"));
        command.getSubcommands().values().forEach(subcommand -> problems.addAll(problemsInHelp(subcommand)));
        return problems;
    }

    private static List<String> problems(String file, String markdown) {
        List<DocumentedCommand> commands;
        try {
            commands = DocumentedCommand.in(markdown);
        } catch (IllegalArgumentException unclosedQuote) {
            return List.of(file + ":" + unclosedQuote.getMessage());
        }
        List<String> problems = new ArrayList<>();
        for (DocumentedCommand command : commands) {
            boolean isAbridged =
                    command.isInline() || command.arguments().stream().anyMatch(ELLIPSIS.asMatchPredicate());
            problem(command.arguments(), isAbridged)
                    .ifPresent(problem -> problems.add("%s:%d: kvctl %s: %s"
                            .formatted(file, command.line(), String.join(" ", command.arguments()), problem)));
        }
        return problems;
    }

    private static Optional<String> problem(List<String> arguments, boolean isAbridged) {
        try {
            KVCTL.parseArgs(Synonyms.translate(arguments.toArray(String[]::new)));
            return Optional.empty();
        } catch (MissingParameterException e) {
            // picocli reports missing arguments first, which would hide unknown ones.
            return isAbridged ? unknown(e.getCommandLine()) : Optional.of(String.valueOf(e.getMessage()));
        } catch (UnmatchedArgumentException e) {
            return unknown(e.getCommandLine());
        } catch (ParameterException e) {
            List<String> filledIn = new ArrayList<>(arguments);
            boolean isPlaceholder = e.getValue() != null
                    && PLACEHOLDER.matcher(e.getValue()).matches()
                    && Collections.replaceAll(filledIn, e.getValue(), sample(e.getArgSpec()));
            return isPlaceholder ? problem(filledIn, isAbridged) : Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<String> unknown(CommandLine command) {
        List<String> unmatched = command.getUnmatchedArguments();
        boolean isAnySubcommand = !unmatched.isEmpty()
                && !command.getSubcommands().isEmpty()
                && PLACEHOLDER.matcher(unmatched.get(0)).matches();
        return isAnySubcommand
                ? Optional.empty()
                : unmatched.stream()
                        .filter(ELLIPSIS.asMatchPredicate().negate())
                        .findFirst()
                        .map(word -> "unknown command, option or argument '" + word + "'");
    }

    /** Returns a valid value to substitute for a placeholder. */
    private static String sample(ArgSpec argument) {
        Class<?> type = argument.auxiliaryTypes()[0];
        if (type.isEnum()) {
            return type.getEnumConstants()[0].toString();
        }
        return type == Duration.class || argument.paramLabel().equals("TIME") ? "1s" : "1";
    }

    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>();
        Files.walkFileTree(REPOSITORY, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                String name = String.valueOf(directory.getFileName());
                boolean isGenerated = name.startsWith(".") || name.equals("target");
                return isGenerated && !directory.equals(REPOSITORY)
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".md")) {
                    pages.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return pages;
    }
}
