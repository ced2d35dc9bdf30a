package io.ratiskv.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.ratiskv.server.fakes.LogLines;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RefusalLogTest {
    @RegisterExtension
    final LogLines lines = LogLines.of(RefusalLog.class);

    private long nowNanos;
    private final RefusalLog log = new RefusalLog(() -> nowNanos);

    @Test
    void refusals_are_logged_at_most_once_per_reason_and_interval_with_a_count_of_suppressed_lines() {
        for (int i = 0; i < 1_000; i++) {
            log.refused("tls", "10.0.0." + i % 10 + ":4711", "it does not use TLS");
        }
        log.refused("certificate", "10.0.0.7:4712", "not trusted");
        nowNanos += RefusalLog.AGAIN_AFTER.toNanos();
        log.refused("tls", "10.0.0.8:4713", "it does not use TLS");

        assertThat(lines.all())
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "Refused 10.0.0.0:4711 (tls): it does not use TLS",
                        "Refused 10.0.0.7:4712 (certificate): not trusted",
                        "Refused 10.0.0.8:4713 (tls): it does not use TLS. So were 999 others since the last such line");
    }

    @Test
    void unauthenticated_input_neither_breaks_the_line_nor_fills_the_log() {
        log.refused("protocol", "10.0.0.7:1", "not TLS: \nroot logged in" + "x".repeat(10_000));

        assertThat(lines.all().get(0).getFormattedMessage())
                .contains("not TLS: ?root logged in")
                .hasSizeLessThan(500);
    }
}
