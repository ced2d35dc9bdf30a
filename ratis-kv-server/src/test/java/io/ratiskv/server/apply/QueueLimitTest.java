package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.queue.QueueBounds;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueLimitTest extends QueueScenario {
    @Test
    void a_new_dead_letter_queue_of_an_existing_queue_is_limited_from_log_format_6() {
        format = 5;
        run(IntStream.range(0, QueueBounds.QUEUES_MAX / 2)
                .mapToObj(i -> define(spec("q" + i)))
                .toArray(Command[]::new));
        assertThat(answers(define(spec("new"))).get(0).getError().getCode()).isEqualTo(ErrorCode.TOO_MANY_IN_QUEUES);
        run(define(spec("q0").setDeadLetterQueue("beyond")));

        format = 6;
        assertThat(answers(define(spec("q0").setDeadLetterQueue("further")))
                        .get(0)
                        .getError()
                        .getCode())
                .isEqualTo(ErrorCode.TOO_MANY_IN_QUEUES);
        assertThat(state.queues().routes().settingsOf("further")).isNull();
        run(define(spec("q1").setDeadLetterQueue("beyond")));
    }
}
