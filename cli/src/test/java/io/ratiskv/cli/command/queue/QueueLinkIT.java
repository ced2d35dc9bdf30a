package io.ratiskv.cli.command.queue;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Txn;
import io.ratiskv.client.link.LinkRoute;
import io.ratiskv.client.link.LinkStatus;
import io.ratiskv.client.link.LinkStatus.State;
import io.ratiskv.client.link.QueueLink;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links between two members in this JVM. The clusters have the same name, and the target accepts small requests only. */
final class QueueLinkIT {

    @TempDir
    static Path directory;

    private static final List<EmbeddedMember> MEMBERS = new ArrayList<>();
    private static KvClient source;
    private static KvClient target;

    @BeforeAll
    static void start_two_clusters() throws Exception {
        source = cluster("source", "1536KiB");
        target = cluster("target", "64KiB");
    }

    private static KvClient cluster(String name, String requestBytesMax) throws Exception {
        EmbeddedMember member =
                EmbeddedMember.startAlone(directory.resolve(name), "--limits.max-request-bytes=" + requestBytesMax);
        MEMBERS.add(member);
        return KvClient.builder().endpoints(member.endpoint()).deadline(TIMEOUT).build();
    }

    @AfterAll
    static void stop_them() throws Exception {
        source.close();
        target.close();
        for (EmbeddedMember member : MEMBERS) {
            member.close();
        }
    }

    @Test
    void a_message_keeps_its_properties_and_is_delivered_even_if_its_id_is_a_duplicate_at_the_target() {
        declare("whole", QueueSpec.of("whole"));
        Message whole = Message.to("whole")
                .body("order")
                .header("b", "1")
                .header("a", "2")
                .group("ann")
                .priority(7)
                .timeToLive(Duration.ofDays(1))
                .routingKey("order.paid")
                .messageId("first");
        Message known = Message.to("whole").body("other").messageId("known");
        target.queues().send(known);
        source.queues().send(whole.delay(Duration.ofMillis(1)));
        source.queues().send(known);

        try (QueueLink link = link("whole")) {
            awaitDrained("whole");
            assertThat(arrived("whole")).containsExactlyInAnyOrder(known, whole, known.messageId(""));
        }
    }

    @Test
    void two_links_carry_each_message_once_and_in_group_order() {
        declare("rivals", QueueSpec.of("rivals"));
        List<Message> sent = new ArrayList<>();
        try (QueueLink one = link("rivals");
                QueueLink other = link("rivals")) {
            await().until(() -> source.queues().details("rivals").consumers().size() == 2);
            for (int i = 0; i < 500; i += 100) {
                sent.addAll(send("rivals", i, 100));
            }
            awaitDrained("rivals");
        }
        assertThat(byGroup(arrived("rivals"))).isEqualTo(byGroup(sent));
    }

    @Test
    void a_blocked_link_holds_only_the_batch_that_it_has_fetched() {
        declare("waiting", QueueSpec.of("waiting").messagesMax(1));
        for (int i = 0; i < 150; i++) {
            source.queues().send(Message.to("waiting").body("body"));
        }
        try (QueueLink link = link("waiting")) {
            awaitProblem(link, State.BLOCKED, "is full");
            await().until(() -> source.queues().details("waiting").info().held() < 101);
        }
    }

    @Test
    void messages_wait_for_a_full_target_without_counting_a_failure() throws Exception {
        declare("full", QueueSpec.of("full").messagesMax(25));
        List<Message> sent = send("full", 0, 60);
        List<Message> received = new ArrayList<>();
        try (QueueLink link = link("full")) {
            awaitProblem(link, State.BLOCKED, "queue full is full");
            assertThat(arrived("full")).hasSize(25);
            Duration lag = link.status().get(0).lag();
            await().until(() -> link.status().get(0).lag().compareTo(lag.plusSeconds(1)) > 0);
            try (Deliveries deliveries = target.queues().take(Consume.from("full"))) {
                while (received.size() < sent.size()) {
                    Delivery next = deliveries.poll(TIMEOUT).orElseThrow();
                    received.add(next.message().sent());
                    next.done();
                }
            }
            awaitDrained("full");
        }
        assertThat(byGroup(received)).isEqualTo(byGroup(sent));
        assertThat(source.queues().details("full").info().counters().failed()).isZero();
    }

    @Test
    void a_message_that_the_target_can_never_accept_is_named_and_delays_only_its_group() {
        declare("large", QueueSpec.of("large").bytesMax(10_000));
        long aboveRequest = source.queues().send(Message.to("large").group("a").body(new byte[100_000]));
        long aboveQueue = source.queues().send(Message.to("large").group("b").body(new byte[20_000]));
        source.queues().send(Message.to("large").group("a").body("behind"));
        source.queues().send(Message.to("large").group("c").body("other"));
        try (QueueLink link = link("large")) {
            awaitProblem(link, State.BLOCKED, "cannot accept message " + aboveRequest + " of large");
            await().until(() -> !arrived("large").isEmpty());
            assertThat(arrived("large")).extracting(Message::bodyText).containsExactly("other");

            await().until(() -> source.queues().purge("large", aboveRequest));
            awaitProblem(link, State.BLOCKED, "cannot accept message " + aboveQueue + " of large");
            await().until(() -> arrived("large").size() > 1);
            assertThat(arrived("large")).extracting(Message::bodyText).containsExactly("other", "behind");
            assertThat(source.queues().peek("large", 0, 10))
                    .extracting(QueuedMessage::failures)
                    .containsExactly(0);
        }
    }

    @Test
    void a_link_reports_missing_queues_and_resumes_when_they_are_created() {
        source.queues().declare(QueueSpec.of("gone"));
        List<Message> sent = new ArrayList<>(send("gone", 0, 1));
        try (QueueLink link = link("gone")) {
            awaitProblem(link, State.BLOCKED, "until the queue is created");
            target.queues().declare(QueueSpec.of("gone"));
            awaitDrained("gone");
            source.queues().delete("gone");
            awaitProblem(link, State.BLOCKED, "was deleted or never created");
            source.queues().declare(QueueSpec.of("gone"));
            sent.addAll(send("gone", 1, 1));
            awaitDrained("gone");
        }
        assertThat(arrived("gone")).isEqualTo(sent);
    }

    @Test
    void a_link_from_a_queue_to_itself_stops_and_reports_the_documented_metrics() throws Exception {
        source.queues().declare(QueueSpec.of("self"));
        try (QueueLink link = QueueLink.start(source, source, List.of(LinkRoute.from("self")))) {
            awaitProblem(link, State.STOPPED, "the same queue");
            String page = LinkMetrics.page(link.status());
            assertThat(page).contains("ratiskv_link_stopped{link=\"default\",source=\"self\",target=\"self\"} 1\n");
            String manual = Files.readString(Path.of("../docs/reference/process-metrics.md"));
            assertThat(metricNames(page)).containsExactlyInAnyOrderElementsOf(metricNames(manual));
        }
    }

    private static List<String> metricNames(String text) {
        return Pattern.compile("ratiskv_link_\\w+")
                .matcher(text)
                .results()
                .map(found -> found.group())
                .distinct()
                .toList();
    }

    private static void declare(String queue, QueueSpec atTarget) {
        source.queues().declare(QueueSpec.of(queue).failuresMax(1));
        target.queues().declare(atTarget);
    }

    private static QueueLink link(String queue) {
        return QueueLink.start(source, target, List.of(LinkRoute.from(queue)));
    }

    private static List<Message> send(String queue, int first, int count) {
        List<Message> messages = IntStream.range(first, first + count)
                .mapToObj(i -> Message.to(queue).group("group " + i % 20).body("message " + i))
                .toList();
        source.txn(Txn.of(messages.toArray(Op[]::new)));
        return messages;
    }

    private static List<Message> arrived(String queue) {
        return target.queues().peek(queue, 0, 1_000).stream()
                .map(QueuedMessage::sent)
                .toList();
    }

    private static Map<String, List<Message>> byGroup(List<Message> messages) {
        return messages.stream().collect(groupingBy(Message::group));
    }

    private static void awaitDrained(String queue) {
        await().until(() -> source.queues().details(queue).info().messages() == 0);
    }

    private static void awaitProblem(QueueLink link, State state, String text) {
        await().untilAsserted(() -> {
            LinkStatus status = link.status().get(0);
            assertThat(status.problem().orElse("")).contains(text);
            assertThat(status.state()).isEqualTo(state);
        });
    }
}
