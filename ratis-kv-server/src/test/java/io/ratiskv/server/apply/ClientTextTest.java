package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.settle;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.PeekedMessage;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.queue.QueueTable;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failure reasons and message ids are kept in the store, not on the heap, and expire without further writes. */
class ClientTextTest extends QueueScenario {
    private static final String REASON = "r".repeat(1_000);
    private static final String ID = "i".repeat(255);

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void a_failure_reason_survives_later_changes_of_its_message_without_staying_on_the_heap(int logFormat)
            throws IllegalAccessException {
        format = logFormat;
        run(
                define(spec("jobs")),
                grant(LEASE, HOUR_MILLIS),
                consumer(1, "jobs", LEASE, 1),
                commit(send(to("jobs").setGroup("group"))));
        run(commit(settle(held(1).get(0).getToken(), SettleRequest.Kind.RETRY, REASON)));
        nowMillis += 1_000;
        run();
        assertThat(held(1)).extracting(DeliveredMessage::getReason).containsExactly(REASON);
        assertThat(textsOnTheHeap()).contains("group").doesNotContain(REASON);

        reload();
        run(consumer(1, "jobs", LEASE, 0));

        assertThat(peek("jobs")).extracting(PeekedMessage::getReason).containsExactly(REASON);
        assertThat(textsOnTheHeap()).contains("group").doesNotContain(REASON);
    }

    @Test
    void a_message_id_is_remembered_without_its_text() throws IllegalAccessException {
        run(define(spec("jobs")), withId(ID));
        assertThat(textsOnTheHeap()).contains("jobs").doesNotContain(ID);

        reload();

        assertThat(answers(withId(ID), withId(ID.substring(1))))
                .extracting(Response::hasError)
                .containsExactly(true, false);
        assertThat(state.knownMessageIds()).isEqualTo(2);
    }

    @Test
    void a_long_message_id_of_format_4_counts_several_times_and_is_still_deduplicated_in_format_5() {
        format = 4;
        run(define(spec("jobs").setDedupeMs(2_000)), withId(ID));
        assertThat(state.knownMessageIds()).isEqualTo(3);

        format = 5;
        assertThat(answers(withId(ID)).get(0).getError().getCode()).isEqualTo(ErrorCode.DUPLICATE_MESSAGE);

        nowMillis = 2_000;
        run();
        reload();
        assertThat(state.knownMessageIds()).isZero();
    }

    @Test
    void the_state_tells_the_leader_when_the_next_message_id_or_session_expires() {
        run(define(spec("jobs").setDedupeMs(2_000)), withId("first"), Requests.open("client", 1));
        assertThat(state.nextCleanupMillis()).isEqualTo(2_000);

        nowMillis = 2_000;
        run(Requests.as(1, 1, 1, 1, Requests.put("key", "value")));
        assertThat(state.nextCleanupMillis()).isEqualTo(2_000 + SessionTable.RETENTION_MILLIS_DEFAULT);

        nowMillis = state.nextCleanupMillis();
        run();
        assertThat(state.nextCleanupMillis()).isEqualTo(Long.MAX_VALUE);
    }

    private static Command withId(String id) {
        return commit(send(to("jobs").setMessageId(id)));
    }

    /** All strings that the queues refer to, through their own classes and through collections. */
    private List<String> textsOnTheHeap() throws IllegalAccessException {
        List<String> texts = new ArrayList<>();
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Object> open = new ArrayList<>(List.of(state.tables().queues()));
        while (!open.isEmpty()) {
            Object next = open.remove(open.size() - 1);
            if (next == null || !seen.add(next)) {
                continue;
            }
            if (next instanceof String text) {
                texts.add(text);
            } else if (next instanceof Collection<?> elements) {
                open.addAll(elements);
            } else if (next instanceof Map<?, ?> map) {
                open.addAll(map.keySet());
                open.addAll(map.values());
            } else if (next.getClass().getPackageName().equals(QueueTable.class.getPackageName())) {
                for (Field field : next.getClass().getDeclaredFields()) {
                    field.setAccessible(true);
                    open.add(field.get(next));
                }
            }
        }
        return texts;
    }
}
