package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Queues;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.Txn;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.MemberHeap;
import io.ratiskv.jepsen.cluster.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Sends a long backlog to one member, kills the member, and drains the queue while a tenth of the messages wait in one
 * stuck group. Prints heap usage and start time, relative to those with 200,000 messages.
 */
@Tag("soak")
class BacklogIT {
    private static final int MESSAGES = Integer.getInteger("backlog.messages", 1_000_000);

    /** How many of the first messages have a message id. */
    private static final int WITH_IDS = Integer.getInteger("backlog.ids", 1_200_000);

    /** The first of the member's two ports; 0 for free ones. */
    private static final int PORT = Integer.getInteger("backlog.port", 0);

    private static final int BASELINE = 200_000;
    private static final String QUEUE = "backlog";
    private static final String STUCK = "stuck";
    private static final int STUCK_EVERY = 10;

    /** The distance between two messages of any other group. */
    private static final int GROUP_EVERY = 2_000;

    private static final int PER_CALL = 1_000;

    // Guarded by this.
    private final Map<String, Integer> lastOfGroup = new HashMap<>();
    private int handled;
    private int outOfOrder;
    private boolean isStuck = true;

    private record Start(long heapBytes, double seconds, double cpuSeconds) {}

    @Test
    @Timeout(value = 6, unit = TimeUnit.HOURS)
    void a_long_backlog_survives_a_restart_in_order_and_a_stuck_group_delays_no_other() throws IOException {
        ClusterSpec spec = ClusterSpec.named("backlog")
                .members(1)
                .productionJvm("1g")
                .setting("limits.max-txn-operations", "1024");
        try (LocalCluster cluster = LocalCluster.start(PORT == 0 ? spec : spec.at("127.0.0.1", PORT));
                KvClient client = KvClient.builder()
                        .endpoints(cluster.endpoints())
                        .deadline(TIMEOUT)
                        .build()) {
            Member member = cluster.members().get(0);
            Queues queues = client.queues();
            queues.define(QueueSpec.of(QUEUE)
                    .messagesMax(Integer.MAX_VALUE)
                    .bytesMax(Long.MAX_VALUE)
                    .dedupeTime(Duration.ofDays(1))
                    .holdingGroups());
            send(client, 0, BASELINE);
            Start few = restart(cluster, member, queues, BASELINE);
            send(client, BASELINE, MESSAGES);
            Start many = restart(cluster, member, queues, MESSAGES);
            System.out.printf(
                    "%,d / %,d messages: heap %.2f, start %.2f, CPU of the start %.2f%n",
                    MESSAGES,
                    BASELINE,
                    (double) many.heapBytes() / few.heapBytes(),
                    many.seconds() / few.seconds(),
                    many.cpuSeconds() / few.cpuSeconds());
            if (WITH_IDS > 0) {
                assertThatThrownBy(() -> queues.send(message(Math.min(MESSAGES, WITH_IDS) - 1)))
                        .isInstanceOf(DuplicateMessageException.class);
            }

            drain(queues, MESSAGES - MESSAGES / STUCK_EVERY);
            checkStuckGroup(queues);
            System.out.printf("heap at the end: %d MiB%n", MemberHeap.afterCollection(member.process()) >> 20);
            member.kill();
            Directories.delete(member.dataDirectory());
        }
    }

    private static Message message(int number) {
        Message message = Message.to(QUEUE)
                .body(Integer.toString(number))
                .group(number % STUCK_EVERY == 0 ? STUCK : "group-" + number % GROUP_EVERY);
        return number < WITH_IDS ? message.messageId("id-" + number) : message;
    }

    private static void send(KvClient client, int from, int to) {
        long start = System.nanoTime();
        for (int first = from; first < to; first += PER_CALL) {
            client.txn(Txn.of(IntStream.range(first, Math.min(to, first + PER_CALL))
                    .mapToObj(BacklogIT::message)
                    .toArray(Op[]::new)));
        }
        System.out.printf("sent %,d messages at %,.0f/s%n", to - from, (to - from) / secondsSince(start));
    }

    /** The result is that of a start after a snapshot. Other starts also read the log since the last snapshot, whose size does not depend on the backlog. */
    private static Start restart(LocalCluster cluster, Member member, Queues queues, int waiting) throws IOException {
        member.kill();
        double afterCrash = start(cluster, member, queues, waiting);
        member.takeSnapshot(TIMEOUT);
        member.process().terminate();
        assertThat(member.process().awaitExit(TIMEOUT))
                .as("the member has stopped")
                .isPresent();
        double seconds = start(cluster, member, queues, waiting);
        double cpuSeconds = ProcessHandle.of(member.process().pid().orElseThrow())
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow()
                        .toMillis()
                / 1e3;
        long heapBytes = MemberHeap.afterCollection(member.process());
        System.out.printf(
                "%,d messages: heap %d MiB, start %.1f s (CPU %.1f s), start after a crash %.1f s%n",
                waiting, heapBytes >> 20, seconds, cpuSeconds, afterCrash);
        return new Start(heapBytes, seconds, cpuSeconds);
    }

    private static double start(LocalCluster cluster, Member member, Queues queues, int waiting) {
        long start = System.nanoTime();
        member.start();
        cluster.awaitServing(LocalCluster.START_TIMEOUT);
        assertThat(queues.details(QUEUE).info().messages()).isEqualTo(waiting);
        return secondsSince(start);
    }

    /** Consumes until the total number of handled messages is reached. */
    private void drain(Queues queues, int total) {
        long start = System.nanoTime();
        int before = handled();
        Consume consume = Consume.from(QUEUE).workers(2).batch(PER_CALL / 2, Duration.ofMillis(2));
        ConsumeHandle consumer = queues.consumeBatches(consume, this::handle);
        try {
            while (handled() < total) {
                int seen = handled();
                Poll.until(
                        "more than " + seen + " messages are handled",
                        TIMEOUT,
                        () -> Optional.of(handled()).filter(now -> now > seen));
            }
        } finally {
            consumer.close(TIMEOUT);
        }
        System.out.printf("drained %,d messages at %,.0f/s%n", total - before, (total - before) / secondsSince(start));
        synchronized (this) {
            assertThat(outOfOrder).as("messages out of order").isZero();
        }
    }

    private synchronized int handled() {
        return handled;
    }

    private synchronized void handle(List<ReceivedMessage> messages, Transaction tx) {
        for (ReceivedMessage message : messages) {
            int number = Integer.parseInt(message.bodyText());
            if (number == 0 && isStuck) {
                tx.settle(Settlement.dead(message, "holds its group"));
                continue;
            }
            int step = message.group().equals(STUCK) ? STUCK_EVERY : GROUP_EVERY;
            Integer last = lastOfGroup.put(message.group(), number);
            // A handler may run again if its commit has failed.
            if (last == null || last != number) {
                handled++;
                outOfOrder += (last == null ? number < step : number == last + step) ? 0 : 1;
            }
        }
    }

    /** A group takes one commit for each message, so only its beginning is consumed, and the rest is read and purged. */
    private void checkStuckGroup(Queues queues) {
        int waiting = MESSAGES / STUCK_EVERY - 1;
        assertThat(queues.details(QUEUE).info().messages()).isEqualTo(waiting);
        long afterId = 0;
        for (int next = STUCK_EVERY; next < MESSAGES; ) {
            List<QueuedMessage> page = queues.peek(QUEUE, afterId, PER_CALL);
            assertThat(page).isNotEmpty();
            for (QueuedMessage message : page) {
                assertThat(message.sent().bodyText()).isEqualTo(Integer.toString(next));
                next += STUCK_EVERY;
                afterId = message.id();
            }
        }
        synchronized (this) {
            isStuck = false;
        }
        assertThat(queues.redrive(QUEUE + ".dead")).isEqualTo(1);
        drain(queues, handled() + PER_CALL);
        long start = System.nanoTime();
        long purged = queues.purge(QUEUE);
        System.out.printf("purged %,d messages in %.1f s%n", purged, secondsSince(start));
        assertThat(handled() + purged).as("handled and purged messages").isEqualTo(MESSAGES);
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
