package io.ratiskv.server.raft.direct;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InFlightRequestsTest {
    private static final int MEBIBYTE = 1024 * 1024;

    private final InFlightRequests unanswered = new InFlightRequests();
    private final List<Long> answered = new ArrayList<>();

    @Test
    void one_request_may_be_in_flight_before_the_first_acknowledgement_and_sixteen_after_it() {
        add(1, 10, 1);
        assertThat(unanswered.hasRoom()).isFalse();

        unanswered.taken(10);

        for (int call = 2; call <= 17; call++) {
            assertThat(unanswered.hasRoom()).isTrue();
            add(call, 10 + call, 1);
        }
        assertThat(unanswered.hasRoom()).isFalse();
    }

    @Test
    void no_request_is_sent_while_eight_mebibytes_are_in_flight() {
        add(1, 10, 1);
        unanswered.taken(10);
        add(2, 11, 4 * MEBIBYTE);
        assertThat(unanswered.hasRoom()).isTrue();
        add(3, 12, 4 * MEBIBYTE);
        assertThat(unanswered.hasRoom()).isFalse();
        unanswered.taken(11);
        assertThat(unanswered.bytes()).isEqualTo(4 * MEBIBYTE);
        assertThat(unanswered.hasRoom()).isTrue();
    }

    @Test
    void an_acknowledgement_completes_every_request_up_to_its_entry_index() {
        add(1, 10, 1);
        add(2, 11, 1);
        add(3, 12, 1);

        unanswered.taken(11);

        assertThat(answered).containsExactly(1L, 2L);
        assertThat(unanswered.firstOf(2)).isEmpty();
        assertThat(unanswered.firstOf(3)).hasValue(12);
    }

    @Test
    void a_reset_drops_all_in_flight_requests_and_returns_the_oldest_index_to_resend() {
        add(1, 10, 1);
        unanswered.taken(10);
        add(2, 11, 1);
        add(3, 12, 1);

        assertThat(unanswered.forget()).hasValue(11);

        assertThat(unanswered.isEmpty()).isTrue();
        assertThat(unanswered.isProven()).isFalse();
        assertThat(unanswered.forget()).isEmpty();
        assertThat(answered).containsExactly(1L);
    }

    @Test
    void a_request_is_overdue_once_it_has_been_in_flight_longer_than_the_maximum_age() {
        assertThat(unanswered.isOverdue(InFlightRequests.AGE_MAX.toNanos() + 1)).isFalse();
        add(1, 10, 1);
        assertThat(unanswered.isOverdue(InFlightRequests.AGE_MAX.toNanos())).isFalse();
        assertThat(unanswered.isOverdue(InFlightRequests.AGE_MAX.toNanos() + 1)).isTrue();
    }

    private void add(long call, long entry, int bytes) {
        unanswered.add(new InFlightRequests.Request(call, entry, entry, bytes, 0, () -> answered.add(call)));
    }
}
