package io.ratiskv.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.ratiskv.server.fakes.LogLines;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SilentMembersTest {
    @RegisterExtension
    private final LogLines log = LogLines.of(SilentMembers.class);

    private final Map<String, Long> silences = new HashMap<>(Map.of("n2~be24", 100L, "n3~91aa", 100L));
    private Duration now = Duration.ofHours(1);
    private final SilentMembers silent = new SilentMembers(() -> silences, Duration.ofSeconds(2), () -> now.toNanos());

    @Test
    void an_unresponsive_member_is_logged_once_a_minute_and_once_when_it_recovers() {
        passes(Duration.ofMinutes(1));
        assertThat(lines()).isEmpty();
        falls("n2~be24", Duration.ofSeconds(150));
        silences.put("n2~be24", 100L);
        passes(Duration.ofMinutes(5));
        assertThat(lines())
                .containsExactly(
                        "Member n2 has not responded to this leader for 2 s; 2 of 3 members are responding.",
                        "Member n2 has not responded to this leader for 62 s; 2 of 3 members are responding.",
                        "Member n2 has not responded to this leader for 122 s; 2 of 3 members are responding.",
                        "Member n2 is responding to this leader again, after 150 s.");
    }

    @Test
    void a_former_leader_reports_nothing_about_other_members() {
        falls("n2~be24", Duration.ofSeconds(3));
        silences.clear();
        passes(Duration.ofMinutes(5));
        assertThat(lines()).hasSize(1);
    }

    private void falls(String id, Duration silentFor) {
        for (long ms = 0; ms < silentFor.toMillis(); ms += 500) {
            silences.put(id, ms);
            passes(Duration.ofMillis(500));
        }
    }

    private void passes(Duration time) {
        for (long ms = 0; ms < time.toMillis(); ms += 500) {
            silent.check();
            now = now.plusMillis(500);
        }
    }

    private List<String> lines() {
        return log.all().stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
