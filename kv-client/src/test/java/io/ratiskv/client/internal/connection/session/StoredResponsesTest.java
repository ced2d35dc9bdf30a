package io.ratiskv.client.internal.connection.session;

import static io.ratiskv.client.internal.connection.session.StoredResponses.TRACKED_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoredResponsesTest {
    @Test
    void nothing_is_confirmable_while_a_response_that_may_be_promised_is_not_tracked() {
        StoredResponses stored = new StoredResponses();
        for (int sequence = 1; sequence <= TRACKED_MAX; sequence++) {
            stored.add(sequence, 100, false);
        }
        stored.add(TRACKED_MAX + 1, 100, true);
        assertThat(stored.confirmableBelow(TRACKED_MAX + 2)).isZero();

        stored.confirmed(TRACKED_MAX + 2);
        stored.add(TRACKED_MAX + 2, 100_000, false);

        assertThat(stored.confirmableBelow(TRACKED_MAX + 3)).isEqualTo(TRACKED_MAX + 3);
    }
}
