package io.ratiskv.server.monitoring;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import java.util.Iterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Switches the log to JSON, one document per line, using Logback's own encoder. */
public final class JsonLogging {
    private JsonLogging() {}

    /** Switches the format; earlier output remains text. Each document includes the cluster and the member. */
    public static void json(String cluster, String member) {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return; // The member is embedded in an application with a different logging backend.
        }
        context.putProperty("cluster", cluster);
        context.putProperty("member", member);
        Iterator<Appender<ILoggingEvent>> appenders =
                context.getLogger(Logger.ROOT_LOGGER_NAME).iteratorForAppenders();
        while (appenders.hasNext()) {
            if (appenders.next() instanceof ConsoleAppender<ILoggingEvent> console) {
                console.stop();
                console.setEncoder(encoder(context));
                console.start();
            }
        }
    }

    static JsonEncoder encoder(LoggerContext context) {
        JsonEncoder encoder = new JsonEncoder();
        encoder.setContext(context);
        encoder.setWithFormattedMessage(true);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.setWithSequenceNumber(false);
        encoder.setWithNanoseconds(false);
        encoder.start();
        return encoder;
    }
}
