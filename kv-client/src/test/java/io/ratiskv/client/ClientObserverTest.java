package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The observer sees each call and handled message, its attempts and its outcome. */
class ClientObserverTest extends QueueFixture {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private final List<String> seen = new CopyOnWriteArrayList<>();

    private final KvClient observed = untimed(one).observer(new Observer()).build();

    private final class Observer implements ClientObserver {
        @Override
        public Observation call(String operation) {
            return new Observation() {
                @Override
                public void ended(int attempts, @Nullable Throwable failure) {
                    note(operation, attempts, failure);
                }

                @Override
                public void retried() {
                    seen.add(operation + " again");
                }

                @Override
                public String traceParent() {
                    return TRACE;
                }
            };
        }

        @Override
        public Observation message(ReceivedMessage message) {
            return (attempts, failure) -> note(message.bodyText(), attempts, failure);
        }

        private void note(String what, int attempts, @Nullable Throwable failure) {
            seen.add(what + " " + attempts + " "
                    + (failure == null ? "ok" : failure.getClass().getSimpleName()));
        }
    }

    @AfterEach
    void close_client() {
        observed.close();
    }

    @Test
    void a_call_is_reported_with_its_retries_and_carries_the_trace_of_the_observer() {
        one.next(BodyCase.PUT, Action.error(ErrorCode.NO_LEADER));

        observed.put("a", "1");
        observed.get("a");

        await().untilAsserted(() -> assertThat(seen).containsExactly("put again", "put 2 ok", "range 1 ok"));
        assertThat(one.seen(BodyCase.PUT))
                .allSatisfy(put -> assertThat(put.getTraceParent()).isEqualTo(TRACE));
    }

    @Test
    void messages_carry_the_trace_of_the_call_that_sends_them_unless_they_have_one() {
        observed.queues().send(Message.to("jobs").body("alone"));
        observed.transact(tx -> {
            tx.put("a", "1");
            tx.send(Message.to("jobs").body("with data"));
            tx.send(Message.to("jobs").header("traceparent", "theirs").body("passed on"));
            return null;
        });

        Map<String, String> traces = new ConcurrentHashMap<>();
        try (ConsumeHandle consumer = queues.consume(
                Consume.from("jobs"),
                (message, tx) -> traces.put(
                        message.bodyText(), message.header("traceparent").orElse("none")))) {
            awaitEmpty();
        }
        assertThat(traces).containsOnly(entry("alone", TRACE), entry("with data", TRACE), entry("passed on", "theirs"));
    }

    @Test
    void a_call_on_a_closed_client_is_reported_with_its_exception() {
        observed.close();

        assertThatThrownBy(() -> observed.put("a", "1")).isInstanceOf(ClientClosedException.class);

        await().untilAsserted(() -> assertThat(seen).contains("put 0 ClientClosedException"));
    }

    @Test
    void a_handled_message_is_reported_with_its_failure() {
        send("bad");
        try (ConsumeHandle consumer = observed.queues().consume(Consume.from("jobs"), (message, tx) -> {
            throw new IllegalStateException("cannot do this one");
        })) {
            await().untilAsserted(
                            () -> assertThat(seen).anyMatch(line -> line.matches("bad \\d+ IllegalStateException")));
        }
    }
}
