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
    void one_request_goes_before_the_follower_has_taken_any_and_then_eight() {
        add(1, 10, 1);
        assertThat(unanswered.hasRoom()).isFalse();

        unanswered.taken(10);

        for (int call = 2; call <= 9; call++) {
            assertThat(unanswered.hasRoom()).isTrue();
            add(call, 10 + call, 1);
        }
        assertThat(unanswered.hasRoom()).isFalse();
    }

    @Test
    void no_more_goes_while_eight_mebibytes_wait_for_answers() {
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
    void an_answer_settles_every_request_up_to_the_entry_that_it_names() {
        add(1, 10, 1);
        add(2, 11, 1);
        add(3, 12, 1);

        unanswered.taken(11);

        assertThat(answered).containsExactly(1L, 2L);
        assertThat(unanswered.firstOf(2)).isEmpty();
        assertThat(unanswered.firstOf(3)).hasValue(12);
    }

    @Test
    void after_a_setback_all_are_sent_again_from_the_oldest_one_alone_first() {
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
    void an_answer_that_does_not_come_for_half_a_minute_is_lost() {
        assertThat(unanswered.isOverdue(InFlightRequests.AGE_MAX.toNanos() + 1)).isFalse();
        add(1, 10, 1);
        assertThat(unanswered.isOverdue(InFlightRequests.AGE_MAX.toNanos())).isFalse();
        assertThat(unanswered.isOverdue(InFlightRequests.AGE_MAX.toNanos() + 1)).isTrue();
    }

    private void add(long call, long entry, int bytes) {
        unanswered.add(new InFlightRequests.Request(call, entry, entry, bytes, 0, () -> answered.add(call)));
    }
}
