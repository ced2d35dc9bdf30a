package io.ratiskv.cli.command.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.TestConsole;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

final class JobLogTest {
    @Test
    void an_entry_is_one_line_without_control_characters() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (JobLog log = JobLog.open(TestConsole.of(Path.of(""), new ByteArrayOutputStream(), err))) {
            log.publish(new LogRecord(Level.WARNING, "key a\n\u009b\u202eb"));
        }

        assertThat(err.toString(UTF_8)).hasLineCount(1).contains("warning: key a???b");
    }
}
