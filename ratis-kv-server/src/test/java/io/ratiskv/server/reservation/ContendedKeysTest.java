package io.ratiskv.server.reservation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.reservation.ContendedKeys.Counts;
import org.junit.jupiter.api.Test;

class ContendedKeysTest {
    @Test
    void a_hot_key_outlasts_many_others_and_is_forgotten_after_two_periods() {
        ContendedKeys keys = new ContendedKeys();
        for (int i = 0; i < 1_000; i++) {
            keys.add(("cold" + i).getBytes(UTF_8), new Counts(1, 0, 0), 0);
            keys.add("hot".getBytes(UTF_8), new Counts(1, 2, 3), 0);
        }

        assertThat(keys.hottest(ContendedKeys.PERIOD_NANOS))
                .hasSizeLessThanOrEqualTo(ContendedKeys.KEYS_MAX)
                .first()
                .satisfies(hot -> assertThat(hot.getValue()).isEqualTo(new Counts(1_000, 2_000, 3_000)));
        assertThat(keys.hottest(2 * ContendedKeys.PERIOD_NANOS)).isEmpty();
    }
}
