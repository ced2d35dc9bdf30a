package io.ratiskv.server.monitoring;

import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Redirects {@code java.util.logging}, which gRPC and other libraries use, to the member's log, so that the format and
 * the filters of {@code logback.xml} apply. By default, the JDK would write two lines and a stack trace per event to
 * standard error.
 */
public final class JavaLogs extends Handler {
    private final Formatter messages = new SimpleFormatter();

    private JavaLogs() {}

    /** Installs the redirection for the whole process. */
    public static void intoOurs() {
        LogManager.getLogManager().reset();
        LogManager.getLogManager().getLogger("").addHandler(new JavaLogs());
    }

    @Override
    public void publish(LogRecord written) {
        String name = written.getLoggerName();
        LoggerFactory.getLogger(name == null ? "java" : name)
                .atLevel(levelOf(written.getLevel().intValue()))
                .setCause(written.getThrown())
                .log(messages.formatMessage(written));
    }

    private static Level levelOf(int level) {
        if (level >= java.util.logging.Level.SEVERE.intValue()) {
            return Level.ERROR;
        }
        if (level >= java.util.logging.Level.WARNING.intValue()) {
            return Level.WARN;
        }
        return level >= java.util.logging.Level.INFO.intValue() ? Level.INFO : Level.DEBUG;
    }

    @Override
    public void flush() {
        // The member's log is not buffered.
    }

    @Override
    public void close() {
        // The handler lives as long as the process.
    }
}
