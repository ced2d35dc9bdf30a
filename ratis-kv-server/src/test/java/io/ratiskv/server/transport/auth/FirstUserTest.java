package io.ratiskv.server.transport.auth;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.consensus.LogClock;
import io.ratiskv.server.fakes.FakeLog;
import io.ratiskv.server.fakes.LogLines;
import io.ratiskv.server.fakes.TaskQueue;
import io.ratiskv.server.propose.BatchLimits;
import io.ratiskv.server.propose.Batchers;
import io.ratiskv.server.propose.FormatGate;
import io.ratiskv.server.propose.WriteBatcher;
import io.ratiskv.server.propose.WriteObserver;
import io.ratiskv.server.runtime.Alarm;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class FirstUserTest {
    @RegisterExtension
    private final LogLines lines = LogLines.of(FirstUser.class);

    private final FakeLog log = new FakeLog();
    private final TaskQueue propose = new TaskQueue();
    private final FormatGate gate = new FormatGate(LogFormats.OURS, () -> LogFormat.OLDEST, () -> LogFormat.OLDEST);
    private boolean beginning;
    private boolean open;
    private final FirstUser firstUser = new FirstUser(
            () -> beginning,
            () -> open,
            log::status,
            new WriteBatcher(
                    log,
                    new LogClock(() -> 0, System::nanoTime),
                    BatchLimits.defaults(),
                    propose,
                    System::nanoTime,
                    WriteObserver.NONE,
                    gate,
                    Batchers.NO_FACTS,
                    Alarm.NONE));

    private void reload() {
        firstUser.check();
        firstUser.check();
        propose.runAll();
    }

    private List<String> warnings() {
        return lines.all().stream()
                .filter(line -> line.getLevel() == Level.WARN)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Test
    void a_new_cluster_creates_its_first_user_before_any_other_member_has_responded() {
        beginning = true;
        reload();
        assertThat(log.proposal(0).batch().getCommands(0).getAccess().getBegin())
                .isTrue();
    }

    @Test
    void a_cluster_that_has_data_and_no_users_says_so_once_and_gets_none() {
        open = true;
        reload();

        assertThat(log.proposals()).isEmpty();
        assertThat(warnings()).singleElement().asString().contains("has data and no users");
    }
}
