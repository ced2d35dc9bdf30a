package io.ratiskv.jepsen.contract;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.Binding;
import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.Message;
import io.ratiskv.client.NoBindingException;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueNotEmptyException;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.Unrouted;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests sending, receiving and settling messages, and administering queues. */
interface QueuesContract extends ContractFixture {
    private Queues queues() {
        return db().queues();
    }

    private String queue(String name) {
        assertThat(queues().define(QueueSpec.of(key(name)))).isTrue();
        return key(name);
    }

    private List<String> bodies(String queue) {
        return queues().peek(queue, 0, 1_000).stream()
                .map(QueuedMessage::sent)
                .map(Message::bodyText)
                .toList();
    }

    @Test
    default void a_queue_reports_its_definition_and_which_consumer_holds_which_messages() throws InterruptedException {
        QueueSpec spec = QueueSpec.of(key("q"))
                .messagesMax(7)
                .bytesMax(10_000)
                .failuresMax(3)
                .handlerTime(BEYOND_TIMEOUT)
                .dedupeTime(Duration.ofHours(1))
                .deadLetterQueue(key("graves"))
                .keepingExpired()
                .holdingGroups()
                .overflow(QueueSpec.Overflow.OLDEST_DEAD);
        assertThat(queues().define(spec)).isTrue();
        assertThat(queues().define(spec)).isFalse();
        assertThat(queues().find(key("q")).map(QueueInfo::spec)).hasValue(spec);
        assertThat(queues().find(key("none"))).isEmpty();
        assertThat(queues().list()).extracting(QueueInfo::name).contains(key("q"), key("graves"));

        queues().send(Message.to(key("q")).body("a").group("g").priority(3).header("kind", "x"));
        queues().send(Message.to(key("q")).body("b").delay(Duration.ofHours(1)));
        try (Deliveries taken =
                queues().take(Consume.from(key("q")).named("somebody").prefetch(5))) {
            Delivery delivery = taken.next();
            assertThat(delivery.message().sent())
                    .isEqualTo(Message.to(key("q"))
                            .body("a")
                            .group("g")
                            .priority(3)
                            .header("kind", "x"));
            QueueDetails details = queues().details(key("q"));
            assertThat(details.info().held()).isEqualTo(1);
            assertThat(details.info().delayed()).isEqualTo(1);
            assertThat(details.consumers()).singleElement().satisfies(consumer -> {
                assertThat(consumer.name()).isEqualTo("somebody");
                assertThat(consumer.prefetch()).isEqualTo(5);
                assertThat(consumer.oldestId()).isEqualTo(delivery.message().id());
            });
            List<QueuedMessage> peeked = queues().peek(key("q"), 0, 10);
            assertThat(peeked)
                    .extracting(QueuedMessage::state)
                    .containsExactly(QueuedMessage.State.HELD, QueuedMessage.State.DELAYED);
            assertThat(peeked.get(1).due().orElseThrow())
                    .isBetween(Duration.ofHours(1).minus(TIMEOUT), Duration.ofHours(1));
            assertThat(queues().peek(key("q"), peeked.get(0).id(), 10)).hasSize(1);
        }
    }

    @Test
    default void dead_letters_keep_their_reason_and_can_be_redriven_to_their_source_queue()
            throws InterruptedException {
        String queue = queue("q");
        queues().send(Message.to(queue).body("a"));
        queues().send(Message.to(queue).body("b"));
        try (Deliveries taken = queues().take(Consume.from(queue))) {
            taken.next().dead("no such user");
            taken.next().dead("no such item");
        }
        List<QueuedMessage> dead = queues().peek(queue + ".dead", 0, 10);
        assertThat(dead).extracting(QueuedMessage::reason).containsExactly("no such user", "no such item");
        assertThat(queues().redrive(queue + ".dead", dead.get(0).id())).isTrue();
        assertThat(queues().redrive(queue + ".dead", dead.get(0).id())).isFalse();
        assertThat(bodies(queue)).containsExactly("a");
        assertThat(queues().redrive(queue + ".dead")).isEqualTo(1);
        assertThat(bodies(queue)).containsExactly("a", "b");
    }

    @Test
    default void a_paused_queue_delivers_no_messages_until_it_is_resumed() throws InterruptedException {
        String queue = queue("q");
        queues().pause(queue);
        queues().send(Message.to(queue).body("a"));
        try (Deliveries taken = queues().take(Consume.from(queue))) {
            assertThat(taken.poll(Duration.ofMillis(200))).isEmpty();
            assertThat(queues().find(queue).orElseThrow().paused()).isTrue();
            queues().resume(queue);
            taken.next().done();
        }
        assertThat(bodies(queue)).isEmpty();
    }

    @Test
    default void messages_of_a_group_are_worked_on_in_order_by_many_workers() {
        String queue = queue("q");
        List<String> done = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 30; i++) {
            queues().send(Message.to(queue).group("g" + i % 3).body(i % 3 + "-" + (char) ('a' + i / 3)));
        }
        try (ConsumeHandle consumer = other().queues()
                .consume(Consume.from(queue).workers(8), (message, tx) -> {
                    done.add(message.bodyText());
                    tx.put(key(message.bodyText()), "1");
                })) {
            await().until(() -> queues().find(queue).orElseThrow().messages() == 0);
            assertThat(consumer.trouble()).isEmpty();
        }
        for (int group = 0; group < 3; group++) {
            String prefix = group + "-";
            assertThat(done.stream().filter(body -> body.startsWith(prefix)))
                    .hasSize(10)
                    .isSorted();
        }
    }

    @Test
    default void each_queue_of_a_topic_gets_a_copy() {
        String a = queue("a");
        String b = queue("b");
        assertThat(queues().bind(key("news"), a)).isTrue();
        assertThat(queues().bind(key("news"), a)).isFalse();
        queues().bind(key("news"), b);
        assertThat(queues().topics()).containsEntry(key("news"), List.of(a, b));
        assertThat(queues().details(a).topics()).containsExactly(key("news"));
        assertThat(queues().send(Message.toTopic(key("news")).body("x"))).isPositive();
        queues().unbind(key("news"), a);
        queues().send(Message.toTopic(key("news")).body("y"));
        assertThat(bodies(a)).containsExactly("x");
        assertThat(bodies(b)).containsExactly("x", "y");
        assertThat(queues().isUnbound(key("none"))).isTrue();
        assertThat(queues().isUnbound(key("news"))).isFalse();
    }

    @Test
    default void a_topic_without_a_binding_refuses_the_whole_commit_unless_it_is_defined_to_discard() {
        Txn order = Txn.of(Put.of(key("order"), "paid"), Message.toTopic(key("misspelled")));
        assertThat(refused(NoBindingException.class, () -> db().txn(order))).hasMessageContaining("--unrouted discard");
        assertThat(db().get(key("order"))).isEmpty();

        queues().defineTopic(key("misspelled"), Unrouted.DISCARD);
        assertThat(db().txn(order).send(1).queues()).isZero();
    }

    @Test
    default void a_handler_that_sends_to_a_topic_without_a_binding_waits_for_one() {
        String queue = key("q");
        queues().define(QueueSpec.of(queue).failuresMax(1));
        queues().send(Message.to(queue));
        try (ConsumeHandle consumer = other().queues()
                .consume(
                        Consume.from(queue),
                        (_, tx) -> tx.send(Message.toTopic(key("news")).body("sent")))) {
            await().until(() -> consumer.trouble().orElse(null) instanceof NoBindingException);
            queues().bind(key("news"), queue("audit"));
            await().until(() -> bodies(key("audit")).equals(List.of("sent")));
        }
    }

    @Test
    default void a_dead_letter_blocks_its_group_unless_the_queue_is_defined_otherwise() throws InterruptedException {
        queues().declare(QueueSpec.of(key("held")));
        queues().declare(QueueSpec.of(key("free")).holdingGroups(false));
        for (String queue : List.of(key("held"), key("free"))) {
            queues().send(Message.to(queue).group("ann").body("old"));
            queues().send(Message.to(queue).group("ann").body("new"));
            queues().send(Message.to(queue).group("bob").body("other"));
            try (Deliveries taken = queues().take(Consume.from(queue).prefetch(1))) {
                taken.next().dead("unknown street");
                assertThat(taken.next().message().bodyText()).isEqualTo(queue.equals(key("held")) ? "other" : "new");
            }
        }
    }

    @Test
    default void defining_a_queue_changes_only_the_stated_settings() {
        QueueSpec plain = QueueSpec.of(key("q"));
        queues().define(plain.messagesMax(7)
                .bytesMax(10_000)
                .failuresMax(3)
                .handlerTime(BEYOND_TIMEOUT)
                .dedupeTime(Duration.ofHours(1))
                .deadLetterQueue(key("graves"))
                .keepingExpired()
                .holdingGroups(false)
                .overflow(QueueSpec.Overflow.OLDEST_DEAD)
                .timeToLive(Duration.ofDays(1)));
        QueueSpec tuned = queues().details(key("q")).info().spec();

        assertThat(queues().define(plain)).isFalse();
        assertThat(queues().define(plain.failuresMax(4))).isFalse();
        assertThat(db().async()
                        .queues()
                        .define(plain.messagesMax(0).keepingExpired(false))
                        .join())
                .isFalse();

        assertThat(queues().details(key("q")).info().spec())
                .isEqualTo(tuned.failuresMax(4).messagesMax(1_000_000).keepingExpired(false));
    }

    @Test
    default void simultaneous_definitions_of_different_settings_all_take_effect() {
        QueueSpec plain = QueueSpec.of(queue("q"));
        AsyncQueues async = db().async().queues();
        for (int round = 1; round <= 5; round++) {
            Stream.of(plain.messagesMax(round), plain.bytesMax(round), plain.failuresMax(round))
                    .map(async::define)
                    .toList()
                    .forEach(CompletableFuture::join);

            QueueSpec found = queues().details(plain.name()).info().spec();
            assertThat(found).isEqualTo(found.messagesMax(round).bytesMax(round).failuresMax(round));
        }
    }

    @Test
    default void declaring_a_queue_fails_if_it_lacks_a_stated_protection() {
        QueueSpec plain = QueueSpec.of(key("q"));
        queues().define(plain.holdingGroups(false)
                .overflow(QueueSpec.Overflow.OLDEST_DELETED)
                .timeToLive(Duration.ofDays(1)));
        assertThat(queues().declare(plain)).isFalse();
        assertThat(queues().declare(plain.dedupeTime(Duration.ofMinutes(1)))).isFalse();

        for (QueueSpec stricter : List.of(
                plain.holdingGroups(),
                plain.timeToLive(Duration.ZERO),
                plain.keepingExpired(),
                plain.overflow(QueueSpec.Overflow.REFUSE),
                plain.dedupeTime(Duration.ofHours(1)))) {
            assertThat(refused(InvalidArgumentException.class, () -> queues().declare(stricter)))
                    .hasMessageContaining("kvctl queue define " + key("q") + " --");
            assertThat(db().async()
                            .queues()
                            .declare(stricter)
                            .handle((_, failure) -> failure)
                            .join())
                    .isInstanceOf(InvalidArgumentException.class);
            queues().define(stricter);
            assertThat(queues().declare(stricter)).isFalse();
        }
    }

    @Test
    default void messages_are_sent_and_settled_by_plain_transactions() throws InterruptedException {
        String queue = queue("q");
        TxnResult sent =
                db().txn(Txn.of(Put.of(key("data"), "1"), Message.to(queue).body("a")));
        assertThat(sent.send(1).queues()).isEqualTo(1);
        try (Deliveries taken = queues().take(Consume.from(queue))) {
            Delivery delivery = taken.next();
            assertThat(delivery.message().id()).isEqualTo(sent.send(1).id());
            assertThat(delivery.message().revision()).isEqualTo(sent.revision());
            db().txn(Txn.of(Settlement.done(delivery.message()), Put.of(key("effect"), "1")));
        }
        assertThat(bodies(queue)).isEmpty();
    }

    @Test
    default void queue_errors_name_the_queue_and_a_failed_transaction_writes_nothing() {
        String queue = key("q");
        queues().define(QueueSpec.of(queue).messagesMax(1));
        Message once = Message.to(queue).messageId("1");
        queues().send(once);
        assertThat(refused(
                                DuplicateMessageException.class,
                                () -> db().transact(tx -> {
                                    tx.put(key("a"), "1");
                                    tx.send(once);
                                    return true;
                                }))
                        .queue())
                .isEqualTo(queue);
        QueueFullException full =
                refused(QueueFullException.class, () -> db().txn(Txn.of(Put.of(key("a"), "1"), Message.to(queue))));
        assertThat(full.queue()).isEqualTo(queue);
        assertThat(full.limit()).isEqualTo(1);
        assertThat(db().get(key("a"))).isEmpty();
        assertThat(refused(QueueNotEmptyException.class, () -> queues().delete(queue))
                        .queue())
                .isEqualTo(queue);
        assertThat(queues().deleteWithMessages(queue)).isEqualTo(1);
        assertThat(refused(QueueNotFoundException.class, () -> queues().purge(queue))
                        .queue())
                .isEqualTo(queue);
        refused(QueueNotFoundException.class, () -> queues().take(Consume.from(queue)));
        refused(QueueNotFoundException.class, () -> queues().details(queue));
    }

    @Test
    default void declaring_a_queue_keeps_the_settings_that_it_has() {
        QueueSpec spec = QueueSpec.of(key("q"))
                .backoff(Duration.ofMillis(250), Duration.ofHours(1), 1.5)
                .timeToLive(Duration.ofDays(14));
        assertThat(queues().declare(spec)).isTrue();
        assertThat(queues().declare(spec.timeToLive(Duration.ofDays(1)))).isFalse();
        assertThat(db().async().queues().declare(spec.failuresMax(1)).join()).isFalse();

        QueueSpec found = queues().details(key("q")).info().spec();
        assertThat(found.backoff()).isEqualTo(spec.backoff());
        assertThat(found.timeToLive()).isEqualTo(spec.timeToLive());
        assertThat(found.failuresMax()).isEqualTo(10);
    }

    @Test
    default void a_routing_key_selects_bindings_and_stays_with_the_message() throws InterruptedException {
        String topic = key("events");
        String queue = queue("q");
        assertThat(queues().bind(topic, queue, "order.*")).isTrue();
        assertThat(db().async().queues().bind(topic, queue, "#.paid").join()).isTrue();
        refused(InvalidArgumentException.class, () -> queues().bind(topic, queue, "order*"));
        assertThat(queues().details(queue).bindings())
                .containsExactly(new Binding(topic, queue, "#.paid"), new Binding(topic, queue, "order.*"));

        assertThat(queues().send(Message.toTopic(topic).routingKey("user.created")))
                .isZero();
        queues().send(Message.toTopic(topic).routingKey("order.paid"));
        try (Deliveries taken = queues().take(Consume.from(queue))) {
            db().txn(Txn.of(Settlement.later(taken.next().message(), Duration.ofMillis(20))));
            Delivery again = taken.next();
            assertThat(again.message().routingKey()).isEqualTo("order.paid");
            assertThat(again.message().failures()).isZero();
            again.dead("unwanted");
        }
        assertThat(bodies(queue)).isEmpty();
        assertThat(queues().peek(queue + ".dead", 0, 10))
                .extracting(QueuedMessage::routingKey)
                .containsExactly("order.paid");

        queues().unbind(topic, queue, "#.paid");
        assertThat(queues().bindings())
                .filteredOn(binding -> binding.topic().equals(topic))
                .containsExactly(new Binding(topic, queue, "order.*"));
    }

    @Test
    default void the_async_client_supports_queue_operations() {
        AsyncQueues async = db().async().queues();
        String queue = key("q");
        assertThat(async.define(QueueSpec.of(queue)).join()).isTrue();
        long first = async.send(Message.to(queue).body("a")).join();
        async.send(Message.to(queue).body("b")).join();
        async.pause(queue).join();
        assertThat(async.find(queue).join().orElseThrow().paused()).isTrue();
        async.resume(queue).join();
        assertThat(async.find(key("none")).join()).isEmpty();
        assertThat(async.list().join()).extracting(QueueInfo::name).contains(queue);
        assertThat(async.details(queue).join().info().ready()).isEqualTo(2);
        assertThat(async.purge(queue, first).join()).isTrue();
        assertThat(async.peek(queue, 0, 10).join()).hasSize(1);
        assertThat(async.purge(queue).join()).isEqualTo(1);
        assertThat(async.bind(key("news"), queue).join()).isTrue();
        Map<String, List<String>> topics = async.topics().join();
        assertThat(topics).containsEntry(key("news"), List.of(queue));
        async.unbind(key("news"), queue).join();
        assertThat(async.redrive(queue + ".dead").join()).isZero();
        async.delete(queue).join();
        assertThat(async.deleteWithMessages(queue + ".dead").join()).isZero();
        assertThat(async.find(queue).join()).isEmpty();
    }
}
