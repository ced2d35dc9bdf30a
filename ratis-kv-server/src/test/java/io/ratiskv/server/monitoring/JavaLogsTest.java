package io.ratiskv.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.ratiskv.server.fakes.LogLines;
import java.io.IOException;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class JavaLogsTest {
    @RegisterExtension
    private final LogLines log = LogLines.of(JavaLogsTest.class);

    @AfterEach
    void as_it_was() throws IOException {
        LogManager.getLogManager().readConfiguration();
    }

    @Test
    void java_util_logging_records_reach_the_member_log_and_obey_its_levels() {
        JavaLogs.intoOurs();
        Logger library = Logger.getLogger(JavaLogsTest.class.getName());
        LogRecord warning = new LogRecord(Level.WARNING, "[{0}] Failed to resolve name");
        warning.setLoggerName(library.getName());
        warning.setParameters(new Object[] {"Channel<7>"});
        warning.setThrown(new IOException("no such host"));
        library.log(warning);
        library.info("of no interest");
        assertThat(log.all())
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("[Channel<7>] Failed to resolve name");
        assertThat(log.all().get(0).getLevel()).isEqualTo(ch.qos.logback.classic.Level.WARN);
        assertThat(log.all().get(0).getThrowableProxy().getMessage()).isEqualTo("no such host");
    }
}
