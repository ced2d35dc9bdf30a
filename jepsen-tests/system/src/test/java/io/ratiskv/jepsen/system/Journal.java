package io.ratiskv.jepsen.system;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Records what a run does, in a file and on standard output. Any thread may call it. */
final class Journal {
    private final Path file;

    Journal(Path file) {
        this.file = file;
    }

    /** Records a step. */
    void note(String text) {
        System.out.print(detail(text));
    }

    /** Records text in the file only, such as the output of a command. */
    synchronized String detail(String text) {
        String line = Instant.now().truncatedTo(ChronoUnit.SECONDS) + " "
                + text.strip().replace("\n", "\n    ") + "\n";
        TextFiles.write(file, line, CREATE, APPEND);
        return line;
    }
}
