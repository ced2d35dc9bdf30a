package io.ratiskv.gateway.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.Message;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.gateway.call.Budget;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.FakeCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LongPollsTest {
    /** The unanswered request of each waiting line. */
    private final Map<String, CompletableFuture<Integer>> lines = new HashMap<>();

    /** The requests that take messages, by queue. Only queues whose names start with "empty" have none at first. */
    private final Map<String, List<CompletableFuture<List<ReceivedMessage>>>> receives = new LinkedHashMap<>();

    private final FakeCalls calls = new FakeCalls(FakeCalls.fake(AsyncQueues.class, (self, method, arguments) -> {
        String queue = (String) arguments[0];
        if (method.getName().equals("receive")) {
            CompletableFuture<List<ReceivedMessage>> receive = new CompletableFuture<>();
            receives.computeIfAbsent(queue, any -> new ArrayList<>()).add(receive);
            return receive;
        }
        if (arguments[1].equals(Duration.ZERO)) {
            return CompletableFuture.completedFuture(queue.startsWith("empty") ? 0 : 1);
        }
        lines.put(queue, new CompletableFuture<>());
        return lines.get(queue);
    }));

    private final LongPolls polls = new LongPolls(new Budget("polls", 2));

    @Test
    void polls_take_messages_only_with_a_slot_and_in_the_order_of_their_arrival() {
        List<CompletableFuture<Reply>> replies =
                Stream.of("a", "b", "c", "d").map(this::poll).toList();
        assertThat(receives.keySet()).containsExactly("a", "b");

        deliver("b", 0);
        poll("e");
        assertThat(receives.keySet()).containsExactly("a", "b", "c");
        assertThat(replies).map(CompletableFuture::isDone).containsExactly(false, true, false, false);
    }

    @Test
    void waiting_polls_need_no_slot_until_their_queue_has_messages() {
        List<CompletableFuture<Reply>> replies =
                Stream.generate(() -> poll("empty")).limit(3).toList();
        poll("full");
        assertThat(receives.keySet()).containsExactly("full");

        lines.get("empty").complete(3);
        for (int i = 0; i < 3; i++) {
            assertThat(receives.get("empty")).hasSize(i + 1);
            deliver("empty", i);
            assertThat(replies.get(i)).isCompleted();
        }
    }

    @Test
    void a_poll_that_ends_without_a_slot_takes_nothing_and_leaves_the_message_to_the_next_poll() {
        poll("a");
        poll("b");
        Call gone = calls.of("ann");
        poll(gone, "empty");
        CompletableFuture<Reply> next = poll("empty");
        lines.get("empty").complete(1);

        calls.disconnect(gone);
        deliver("a", 0);
        assertThat(receives).doesNotContainKey("empty");

        lines.get("empty").complete(1);
        deliver("empty", 0);
        assertThat(next).isCompleted();
    }

    @Test
    void a_poll_that_is_stopped_while_it_waits_for_a_slot_takes_nothing() {
        poll("a");
        poll("b");
        Call call = calls.of("ann");
        CompletableFuture<Reply> stopped = poll(call, "c");

        call.stop();
        deliver("a", 0);

        assertThat(receives).doesNotContainKey("c");
        assertThat(stopped).isCompletedWithValueMatching(reply -> reply.status() == 200);
    }

    private CompletableFuture<Reply> poll(String queue) {
        return poll(calls.of("ann"), queue);
    }

    private CompletableFuture<Reply> poll(Call call, String queue) {
        Route route = Route.waiting("/v1/queues/{queue}/receive", polls::serve);
        return polls.serve(new RestCall(call, route, Map.of("queue", queue), "{\"wait\": 60}".getBytes(UTF_8)));
    }

    private void deliver(String queue, int request) {
        receives.get(queue)
                .get(request)
                .complete(List.of(
                        new ReceivedMessage(Message.to(queue), 1, 1, 1, 0, "", 1, Optional.empty(), Optional.empty())));
        calls.runTasks();
    }
}
