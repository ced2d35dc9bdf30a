package io.ratiskv.cli;

import io.ratiskv.cli.text.MalformedTextException;
import io.ratiskv.cli.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One kvctl command line in a Markdown page.
 *
 * @param line where it starts, counting from 1
 * @param arguments the words after {@code kvctl}
 * @param isInline whether it is inline code, which often names a command without its required arguments
 */
record DocumentedCommand(int line, List<String> arguments, boolean isInline) {
    private static final Pattern FENCE = Pattern.compile("(?ms)^[ \\t]*```(\\w*)[^\\n]*\\n(.*?)^[ \\t]*```");
    private static final Set<String> SHELL_LANGUAGES = Set.of("", "sh", "bash", "shell", "console");
    /** May continue on the next line, but not in the next paragraph. */
    private static final Pattern INLINE = Pattern.compile("`((?:[^`\\n]++|\\n(?!\\n))++)`");
    /** A line of shell with its continuation lines. */
    private static final Pattern SHELL_LINE = Pattern.compile("(?:[^\\n\\\\]++|\\\\\\n?)++");
    /** Quoted text is matched so that it is skipped. Comments, operators and redirections end a command. */
    private static final Pattern SHELL_SYNTAX = Pattern.compile(
            "'[^']*'|\"(?:[^\"\\\\]|\\\\.)*+\"|\\\\.|(?<end>(?<!\\S)(?:#.*|\\|\\|?|[0-9]?[<>]+ *[^\\s(]+)|[;&()])");
    /** The only commands in the manual that take the launcher as a file instead of running it. */
    private static final Set<String> FILE_COMMANDS = Set.of("ln", "cp");

    /** Finds the commands in the fenced blocks and the inline code of a page. */
    static List<DocumentedCommand> in(String markdown) {
        List<DocumentedCommand> found = new ArrayList<>();
        int proseStart = 0;
        for (Matcher fence = FENCE.matcher(markdown); fence.find(); proseStart = fence.end()) {
            findInline(markdown, proseStart, fence.start(), found);
            if (SHELL_LANGUAGES.contains(fence.group(1))) {
                Matcher line = SHELL_LINE.matcher(markdown).region(fence.start(2), fence.end(2));
                while (line.find()) {
                    find(line.group().replace("\\\n", " "), lineAt(markdown, line.start()), false, found);
                }
            }
        }
        findInline(markdown, proseStart, markdown.length(), found);
        return found;
    }

    private static void findInline(String markdown, int from, int to, List<DocumentedCommand> found) {
        Matcher code = INLINE.matcher(markdown).region(from, to);
        while (code.find()) {
            // In a table, the pipe is escaped.
            String shell = code.group(1).replace('\n', ' ').replace("\\|", "|");
            find(shell, lineAt(markdown, code.start()), true, found);
        }
    }

    private static void find(String shell, int line, boolean isInline, List<DocumentedCommand> found) {
        if (!shell.contains("kvctl")) {
            return;
        }
        for (String command : simpleCommands(shell)) {
            List<String> words = words(command, line);
            int launcher = 0;
            while (launcher < words.size() && !words.get(launcher).matches("(\\S*/)?kvctl")) {
                launcher++;
            }
            if (launcher < words.size() && !FILE_COMMANDS.contains(words.get(0))) {
                alternatives(words.subList(launcher + 1, words.size()))
                        .forEach(arguments -> found.add(new DocumentedCommand(line, arguments, isInline)));
            }
            // A quoted word can hold commands of its own: sh -c '…' or "$(…)".
            words.stream().filter(word -> word.contains("kvctl ")).forEach(word -> find(word, line, isInline, found));
        }
    }

    private static List<String> simpleCommands(String shell) {
        List<String> commands = new ArrayList<>();
        int start = 0;
        for (Matcher syntax = SHELL_SYNTAX.matcher(shell); syntax.find(); ) {
            if (syntax.group("end") != null) {
                commands.add(shell.substring(start, syntax.start()));
                start = syntax.end();
            }
        }
        commands.add(shell.substring(start));
        return commands.stream().filter(command -> command.contains("kvctl")).toList();
    }

    private static List<String> words(String command, int line) {
        try {
            return Words.of(command);
        } catch (MalformedTextException e) {
            throw new IllegalArgumentException(line + ": " + command.strip() + ": " + e.problem(), e);
        }
    }

    /** Expands the notation {@code retry|skip} into one command line for each alternative. */
    private static List<List<String>> alternatives(List<String> words) {
        for (int i = 0; i < words.size(); i++) {
            if (words.get(i).matches("[\\w-]+(\\|[\\w-]+)+")) {
                List<List<String>> all = new ArrayList<>();
                for (String choice : words.get(i).split("\\|")) {
                    List<String> chosen = new ArrayList<>(words);
                    chosen.set(i, choice);
                    all.addAll(alternatives(chosen));
                }
                return all;
            }
        }
        return List.of(words);
    }

    private static int lineAt(String text, int index) {
        return 1 + (int) text.chars().limit(index).filter(c -> c == '\n').count();
    }
}
