package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.queue.QueueBounds;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicPatternsTest extends QueueScenario {
    private static Command bind(String topic, String queue, String pattern) {
        return change(QueueRequest.newBuilder()
                .setBind(TopicBinding.newBuilder()
                        .setTopic(topic)
                        .setQueue(queue)
                        .setPattern(pattern)));
    }

    private static Command unbind(String topic, String pattern) {
        return change(QueueRequest.newBuilder()
                .setUnbind(TopicBinding.newBuilder()
                        .setTopic(topic)
                        .setQueue("mails")
                        .setPattern(pattern)));
    }

    private static Operation event(String key) {
        return send(SendRequest.newBuilder().setTopic("events").setRoutingKey(key));
    }

    private List<String> keys(String queue) {
        return peek(queue).stream()
                .map(message -> message.getMessage().getRoutingKey())
                .toList();
    }

    @Test
    void a_queue_gets_one_copy_of_each_message_that_any_of_its_patterns_matches() {
        run(define(spec("audit")), define(spec("mails")));
        run(bind("events", "audit", ""), bind("events", "mails", "order.*"), bind("events", "mails", "#.failed"));
        reload();

        run(commit(event("order.failed"), event("user.created"), event("user.failed"), event("")));

        assertThat(keys("mails")).containsExactly("order.failed", "user.failed");
        assertThat(keys("audit")).containsExactly("order.failed", "user.created", "user.failed", "");
        assertThat(state.queues().routes().queuesOf("events", "user.created")).containsExactly("audit");
    }

    @Test
    void unbinding_removes_the_named_pattern_or_all_of_them() {
        run(
                define(spec("mails")),
                bind("events", "mails", ""),
                bind("events", "mails", "a"),
                bind("events", "mails", "b"));

        run(unbind("events", "#"));
        assertThat(state.queues()
                        .topics(TopicListRequest.getDefaultInstance(), Caller.member("n1"))
                        .getTopics(0)
                        .getBindingsList())
                .extracting(TopicBinding::getPattern)
                .containsExactly("a", "b");

        run(unbind("events", ""));
        reload();
        assertThat(state.queues()
                        .topics(TopicListRequest.getDefaultInstance(), Caller.member("n1"))
                        .getTopicsList())
                .isEmpty();
    }

    @Test
    void the_patterns_of_a_topic_and_of_the_cluster_are_bounded() {
        format = 7;
        run(define(spec("mails")));
        run(IntStream.range(0, QueueBounds.PATTERNS_MAX)
                .mapToObj(i ->
                        bind(i < QueueBounds.PATTERNS_OF_TOPIC_MAX ? "events" : "topic" + i / 10, "mails", "p" + i))
                .toArray(Command[]::new));
        reload();

        assertThat(answers(bind("events", "mails", "more"), bind("other", "mails", "more")))
                .extracting(
                        answer -> answer.getError().getCode(),
                        answer -> answer.getError().getLimit())
                .containsExactly(
                        tuple(ErrorCode.TOO_MANY_IN_QUEUES, 256L), tuple(ErrorCode.TOO_MANY_IN_QUEUES, 10_000L));
        run(bind("events", "mails", "p0"), bind("other", "mails", ""));
        run(unbind("events", "p0"), bind("other", "mails", "more"));
    }
}
