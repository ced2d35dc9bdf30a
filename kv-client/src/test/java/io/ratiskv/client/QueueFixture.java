package io.ratiskv.client;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.SettleRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;

/** Two queues, {@code jobs} and {@code audit}, at two scripted members. */
abstract class QueueFixture extends TwoMembers {
    final Queues queues = db.queues();
    /** Bodies, in the order in which handlers got them. */
    final List<String> handled = new CopyOnWriteArrayList<>();

    @BeforeEach
    void define_queues() {
        assertThat(queues.define(QueueSpec.of("jobs"))).isTrue();
        queues.define(QueueSpec.of("audit"));
    }

    void send(String... bodies) {
        for (String body : bodies) {
            queues.send(Message.to("jobs").body(body));
        }
    }

    void awaitEmpty() {
        eventually().until(() -> store.messages("jobs"), List::isEmpty);
    }

    static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10));
    }

    /** The settlements that the members were sent, applied or not. */
    List<SettleRequest> settlements() {
        return Stream.concat(one.seen().stream(), two.seen().stream())
                .flatMap(request -> Stream.concat(
                        request.getTxn().getSuccessList().stream(), request.getCommit().getWritesList().stream()))
                .filter(Operation::hasSettle)
                .map(Operation::getSettle)
                .toList();
    }

    List<SettleRequest> settlements(SettleRequest.Kind kind) {
        return settlements().stream().filter(settle -> settle.getKind() == kind).toList();
    }

    Optional<String> value(String key) {
        return db.get(key).map(KeyValue::valueText);
    }

    List<Request> seen(BodyCase kind) {
        List<Request> seen = new ArrayList<>(one.seen(kind));
        seen.addAll(two.seen(kind));
        return seen;
    }
}
