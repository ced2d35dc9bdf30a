package io.ratiskv.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogStatus.Role;
import io.ratiskv.server.fakes.LogLines;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

class LeaderLogTest {
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(LeaderLog.class);

    @RegisterExtension
    private final LogLines lines = LogLines.of(LeaderLog.class);

    private Duration now = Duration.ofHours(1);
    private LogStatus status = led(null, 1);
    private final LeaderLog log = new LeaderLog(() -> status, Duration.ofSeconds(4), () -> now.toNanos());

    @BeforeEach
    void all_levels() {
        LOGGER.setLevel(Level.INFO);
    }

    @AfterEach
    void as_it_was() {
        LOGGER.setLevel(null);
    }

    @Test
    void each_new_leader_is_logged_once_and_a_missing_leader_once_a_minute() {
        passes(Duration.ofSeconds(2));
        status = led("n2~be24", 1);
        passes(Duration.ofMinutes(5));
        status = led("n1~91aa", 2);
        passes(Duration.ofSeconds(10));
        status = led(null, 2);
        passes(Duration.ofSeconds(70));
        status = led("n1~91aa", 3);
        passes(Duration.ofSeconds(10));
        assertThat(lines.all())
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "n2 leads term 1.",
                        "n1 leads term 2.",
                        "This member has known no leader for 4 s: a majority of the members is unreachable or not running.",
                        "This member has known no leader for 64 s: a majority of the members is unreachable or not running.",
                        "n1 leads term 3.");
    }

    private void passes(Duration time) {
        for (long ms = 0; ms < time.toMillis(); ms += 500) {
            log.check();
            now = now.plusMillis(500);
        }
    }

    private static LogStatus led(String leader, long term) {
        return new LogStatus(Role.FOLLOWER, term, false, leader, null, 5, 5);
    }
}
