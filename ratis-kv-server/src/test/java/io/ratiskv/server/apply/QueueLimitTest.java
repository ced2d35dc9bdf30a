package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.queue.QueueBounds;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueLimitTest extends QueueScenario {
    @Test
    void a_new_dead_letter_queue_of_an_existing_queue_is_limited_from_log_format_6() {
        format = 5;
        defineUpToTheLimit();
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

    @Test
    void a_deleted_dead_letter_queue_keeps_its_place_while_a_queue_uses_it_from_log_format_6() {
        format = 5;
        defineUpToTheLimit();
        run(delete("q0.dead"), define(spec("other.dead")), delete("other.dead"));

        format = 6;
        assertThat(refusalOf(define(spec("other.dead")))).isEqualTo(ErrorCode.TOO_MANY_IN_QUEUES);
        reload();
        assertThat(refusalOf(define(spec("other.dead")))).isEqualTo(ErrorCode.TOO_MANY_IN_QUEUES);

        run(define(spec("q0.dead")), delete("q0.dead"), define(spec("q0")), delete("q0.dead"));
        run(define(spec("q0").setDeadLetterQueue("q1.dead")), define(spec("other.dead")));
        run(delete("q2.dead"), delete("q2"), define(spec("new")));
        assertThat(refusalOf(define(spec("last.dead")))).isEqualTo(ErrorCode.TOO_MANY_IN_QUEUES);
    }

    private void defineUpToTheLimit() {
        run(IntStream.range(0, QueueBounds.QUEUES_MAX / 2)
                .mapToObj(i -> define(spec("q" + i)))
                .toArray(Command[]::new));
    }

    private static Command delete(String queue) {
        return change(QueueRequest.newBuilder().setDelete(queue));
    }
}
