package io.ratiskv.cli.command.sync;

import io.ratiskv.cli.session.Console;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Prints the log of the jobs on standard error, one line for each entry, until it is closed. Thread-safe. */
final class JobLog extends Handler implements AutoCloseable {
    /** {@link System.Logger} writes to the logger of the same name. */
    private final Logger logger = Logger.getLogger("io.ratiskv.sync");

    private final SimpleFormatter formatter = new SimpleFormatter();
    private final Console console;

    private JobLog(Console console) {
        this.console = console;
    }

    static JobLog open(Console console) {
        JobLog log = new JobLog(console);
        log.logger.setUseParentHandlers(false);
        log.logger.addHandler(log);
        return log;
    }

    @Override
    public void publish(LogRecord entry) {
        console.note(entry.getInstant().truncatedTo(ChronoUnit.SECONDS) + " "
                + entry.getLevel().getName().toLowerCase(Locale.ROOT) + ": "
                + SyncCommand.printable(formatter.formatMessage(entry)));
        // Jobs attach only exceptions that they do not expect.
        if (entry.getThrown() != null) {
            entry.getThrown().printStackTrace(console.err());
            flush();
        }
    }

    @Override
    public void flush() {
        console.err().flush();
    }

    @Override
    public void close() {
        logger.removeHandler(this);
        logger.setUseParentHandlers(true);
    }
}
