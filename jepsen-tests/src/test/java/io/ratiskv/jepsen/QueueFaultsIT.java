package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Consume;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Range;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Transaction;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.proxy.ProxyFaults;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Breaks connections and kills leaders between the delivery of a message and the commit of its handler's work. */
class QueueFaultsIT {
    private static final int MESSAGES = 60;
    private static final int LEADER_DIES_AT = 20;
    private static final int CONNECTIONS_BREAK_EVERY = 7;

    private static final Executor AROUND_THE_COMMIT = CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS);

    private final List<Long> tokens = new CopyOnWriteArrayList<>();

    @Test
    void each_message_has_one_effect_whatever_breaks_between_its_delivery_and_its_commit() {
        try (LocalCluster cluster =
                        LocalCluster.start(Scenario.spec("queue-faults").proxied(17));
                Scenario scenario = new Scenario()) {
            KvClient sender = scenario.client(cluster);
            Queues queues = sender.queues();
            queues.define(QueueSpec.of("jobs"));
            queues.define(QueueSpec.of("audit"));
            KvClient receiver = scenario.client(cluster);
            receiver.queues().consume(Consume.from("jobs").prefetch(4).workers(2), (message, tx) -> {
                tokens.add(message.token());
                breakSomething(cluster, Integer.parseInt(message.bodyText()));
                copy(message, tx);
            });
            cluster.setFaults(ProxyFaults.lossy(0, 0.05));
            for (int i = 0; i < MESSAGES; i++) {
                String number = Integer.toString(i);
                sender.transact(tx -> {
                    tx.put("data/" + number, number);
                    tx.send(Message.to("jobs").group("g" + number.length()).body(number));
                    return true;
                });
            }
            Poll.until(
                    "all messages are done", TIMEOUT, () -> queues.find("jobs").filter(jobs -> jobs.messages() == 0));
            cluster.setFaults(ProxyFaults.NONE);

            assertThat(sender.range(Range.prefix("effect/")).entries())
                    .hasSize(MESSAGES)
                    .allSatisfy(effect -> assertThat(effect.version()).isEqualTo(1));
            assertThat(queues.peek("audit", 0, 1_000).stream()
                            .map(QueuedMessage::sent)
                            .map(Message::bodyText))
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, MESSAGES)
                            .mapToObj(Integer::toString)
                            .toList());
            assertThat(queues.find("jobs.dead").orElseThrow().messages()).isZero();
            assertThat(tokens).as("a delivery goes to a handler once").doesNotHaveDuplicates();
        }
    }

    private static void copy(ReceivedMessage message, Transaction tx) {
        // Not read first: a second effect would be a second version.
        tx.put("effect/" + message.bodyText(), message.sent().bodyText());
        tx.send(message.sent().passedTo("audit"));
    }

    private static void breakSomething(LocalCluster cluster, int message) {
        if (message == LEADER_DIES_AT) {
            Member leader = cluster.awaitLeader(TIMEOUT);
            leader.kill();
            cluster.awaitLeaderOtherThan(leader, TIMEOUT);
            leader.start();
        } else if (message % CONNECTIONS_BREAK_EVERY == 0) {
            cutAll(cluster);
        } else if (message % CONNECTIONS_BREAK_EVERY == 1) {
            // At about the time of the commit's response.
            AROUND_THE_COMMIT.execute(() -> cutAll(cluster));
        }
    }

    private static void cutAll(LocalCluster cluster) {
        cluster.members().forEach(member -> member.proxy().cutAll());
    }
}
