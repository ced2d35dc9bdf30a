package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.command.common.ExecProgram;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.text.Encoding;
import io.ratiskv.cli.text.Quoting;
import io.ratiskv.client.KeyValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs a program for each watch event, one at a time, with the event in its environment and the value on its standard
 * input.
 */
final class EventCommand {
    private static final int VALUE_BYTES_MAX = 64 * 1024;

    private final Console console;
    private final Encoding encoding;
    private final ExecProgram program;
    private boolean failed;

    /**
     * Prepares the program.
     *
     * @param words the program and its arguments; a single word is run by the shell
     */
    EventCommand(Console console, Encoding encoding, List<String> words) {
        this.console = console;
        this.encoding = encoding;
        this.program = new ExecProgram(console, words);
    }

    boolean hasFailed() {
        return failed;
    }

    void run(String type, KeyValue entry) throws InterruptedException {
        Map<String, String> environment = new HashMap<>();
        environment.put("RATISKV_EVENT_TYPE", type);
        // A text key is passed unchanged. A key that an environment variable cannot hold is escaped as in kvctl's
        // output.
        Optional<String> key =
                Quoting.asText(entry.key()).filter(text -> encoding == Encoding.TEXT && text.indexOf('\0') < 0);
        environment.put("RATISKV_EVENT_KEY", key.orElseGet(() -> encoding.encode(entry.key())));
        environment.put("RATISKV_EVENT_REVISION", Long.toString(entry.modRevision()));
        if (entry.value().length() <= VALUE_BYTES_MAX) {
            // An environment variable cannot contain a zero byte.
            Quoting.asText(entry.value())
                    .filter(text -> text.indexOf('\0') < 0)
                    .ifPresent(text -> environment.put("RATISKV_EVENT_VALUE", text));
        }
        int code = program.run(environment, entry.value().toArray());
        if (code != 0) {
            failed = true;
            console.note("the command exited with " + code + " for " + type + " " + encoding.encode(entry.key())
                    + " at revision " + entry.modRevision());
        }
    }
}
