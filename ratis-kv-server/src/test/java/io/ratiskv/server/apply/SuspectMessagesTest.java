package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.revoke;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.settle;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.PeekedMessage;
import io.ratiskv.protocol.SettleRequest.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the messages that were running during two crashes of their consumers are delivered. */
class SuspectMessagesTest extends QueueScenario {
    private static final long WORKER = 7;
    private static final int WORKERS = 64;

    @Test
    void the_number_of_suspects_that_run_together_doubles_and_other_messages_wait_for_them() {
        crashTwice(10, WORKERS + 10);

        assertThat(rounds(8)).containsExactly(1, 2, 4, 8, 16, 32, 1, 10);
    }

    @Test
    void on_log_format_5_suspects_run_one_at_a_time_until_the_format_is_raised() {
        format = 5;
        crashTwice(10, WORKERS);
        assertThat(rounds(3)).containsExactly(1, 1, 1);

        format = 6;
        assertThat(rounds(3)).containsExactly(1, 2, 4);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 3", "1, 63, 3", "3, 63, 3", "4, 63, 4", "10, 2, 10", "10, 31, 10", "10, 63, 10"})
    void the_message_that_causes_the_crashes_becomes_the_only_dead_letter(
            int failuresMax, long poison, int crashesExpected) {
        crashTwice(failuresMax, WORKERS);

        int crashes = 2;
        for (int round = 0; round < 200 && !ids("jobs").isEmpty(); round++) {
            if (held(WORKER).isEmpty()) {
                nowMillis += HOUR_MILLIS / 10;
                run();
            } else if (held(WORKER).stream().anyMatch(message -> message.getId() == poison)) {
                crashes++;
                crash();
            } else {
                assertThat(held(WORKER)).allMatch(message -> message.getFailures() == 0);
                acknowledgeAll();
            }
        }

        assertThat(ids("jobs")).isEmpty();
        assertThat(peek("jobs.dead")).extracting(PeekedMessage::getId).containsExactly(poison);
        assertThat(crashes).isEqualTo(crashesExpected);
    }

    @Test
    void a_consumer_that_has_returned_to_other_messages_begins_with_one_suspect_again() {
        crashTwice(10, 3);
        assertThat(rounds(2)).containsExactly(1, 2);
        run(commit(send(to("jobs"))));
        acknowledgeAll();

        run(consumer(WORKER, "jobs", LEASE, 1, WORKERS), commit(Collections.nCopies(5, send(to("jobs")))));
        for (int crash = 0; crash < 2; crash++) {
            run(grant(2, HOUR_MILLIS), consumer(8, "jobs", 2, WORKERS, WORKERS), revoke(2));
        }
        run(consumer(WORKER, "jobs", LEASE, WORKERS, WORKERS));

        assertThat(rounds(3)).containsExactly(1, 1, 2);
    }

    @Test
    void a_suspect_is_delivered_as_soon_as_a_higher_limit_of_failures_lets_it_share_a_consumer() {
        crashTwice(4, 7);
        assertThat(rounds(2)).containsExactly(1, 2);
        crash();
        acknowledgeAll();
        assertThat(held(WORKER)).hasSize(1);

        // A restarted member would find the deliverable suspect, so a running one must too.
        run(define(spec("jobs").setFailuresMax(10)));
        run();

        assertThat(held(WORKER)).hasSize(2);
    }

    private void crashTwice(int failuresMax, int messages) {
        run(define(spec("jobs").setFailuresMax(failuresMax)), commit(Collections.nCopies(messages, send(to("jobs")))));
        run(grant(LEASE, HOUR_MILLIS), consumer(WORKER, "jobs", LEASE, WORKERS, WORKERS));
        crash();
        crash();
    }

    private void crash() {
        run(revoke(LEASE), grant(LEASE, HOUR_MILLIS), consumer(WORKER, "jobs", LEASE, WORKERS, WORKERS));
    }

    /** Acknowledges all held messages so many times, and returns their numbers. The member restarts in between. */
    private List<Integer> rounds(int count) {
        List<Integer> sizes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sizes.add(acknowledgeAll());
            reload();
        }
        return sizes;
    }

    private int acknowledgeAll() {
        List<DeliveredMessage> held = held(WORKER);
        run(commit(held.stream()
                .map(message -> settle(message.getToken(), Kind.DONE, ""))
                .toList()));
        return held.size();
    }
}
