package io.ratiskv.cli.command;

import io.ratiskv.protocol.settings.Spelling;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Guesses the command that a user meant. Users run a suggestion unread, so it is never a destructive command. */
public final class Suggestions {
    /** The commands that delete or replace data, withdraw access, or stop something. */
    private static final Pattern DESTRUCTIVE =
            Pattern.compile("del|delete|purge|discard|compact|take|skip|unbind|(remove|revoke).*|disable|rotate"
                    + "|down|kill|stop|close|end|replace|relocate|restore|promote|repair|settle|compensate");

    /** Words of other tools, and the commands that may correspond to them. */
    private static final Map<String, List<String>> RELATED =
            Map.of("create", List.of("define", "add"), "backup", List.of("snapshot", "save"));

    private Suggestions() {}

    /** Returns the command that is related to the word, begins with it, or differs from it by a typing error. */
    public static Optional<String> of(String word, Collection<String> commands) {
        return RELATED.getOrDefault(word, List.of()).stream()
                .filter(commands::contains)
                .findFirst()
                .or(() -> commands.stream()
                        .filter(command -> word.length() > 1 && command.startsWith(word))
                        .findFirst())
                .or(() -> Spelling.nearest(word, commands, word.length() > 3 ? 2 : 1))
                .filter(command -> !DESTRUCTIVE.matcher(command).matches());
    }
}
