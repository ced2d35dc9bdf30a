package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Consume;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.KvctlProcess.Jit;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.QueueMessage;
import io.ratiskv.jepsen.history.QueueRequest.Commit;
import io.ratiskv.jepsen.history.Recorded;
import io.ratiskv.testing.TestSeed;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills a cluster and its archiver under load, and promotes a standby. Once the promoted member has been read, the old
 * members are started again, because their history shows exactly what it must hold.
 */
class StandbyIT {
    private static final long SEED = Long.getLong("archive.seed", TestSeed.get());
    private static final String QUEUE_KEYS = "queue/";

    @Test
    @Tag("soak")
    void a_promoted_standby_has_every_write_up_to_the_end_of_the_archive() throws IOException {
        loseTheSite(Scenario.spec("standby").members(1), 100);
    }

    @Test
    @Tag("soak")
    void a_standby_replaces_three_members_after_a_long_run() throws IOException {
        loseTheSite(Scenario.spec("standby-long"), Integer.getInteger("standby.calls", 2_000));
    }

    private static void loseTheSite(ClusterSpec spec, int calls) throws IOException {
        try (LocalCluster old = LocalCluster.start(spec);
                Scenario scenario = new Scenario()) {
            ClusterArchive archive = new ClusterArchive(old, Jit.QUICK);
            try (KvctlProcess archiver = archive.startArchiver();
                    LocalCluster promoted = archive.prepareSuccessor("promoted")) {
                archiver.awaitMetric("ratiskv_archive_restorable", 1);
                try (KvctlProcess standby = archive.startStandby(promoted);
                        RunningWorkloads workloads = new RunningWorkloads(old, SEED, "bank", "ledger", "queue")) {
                    workloads.awaitCalls(calls);
                    standby.awaitMetric("ratiskv_standby_complete_timestamp_seconds", System.currentTimeMillis() / 1e3);
                    // Otherwise the site would always be lost just after a piece.
                    workloads.awaitCalls(1 + new Random(SEED).nextInt(40));

                    archiver.process().kill();
                    old.members().forEach(Member::kill);
                    Instant lostAt = Instant.now();
                    workloads.stop();

                    KvctlProcess.Result promotion = archive.promote(promoted);
                    Duration untilPromoted = Duration.between(lostAt, Instant.now());
                    ClusterArchive.start(promoted);
                    Duration untilServing = Duration.between(lostAt, Instant.now());
                    assertThat(standby.process().awaitExit(TIMEOUT))
                            .as(standby.process()::log)
                            .hasValue(0);
                    Instant completeAt = promotion.time("completeAt");
                    long revision = promotion.number("oldRevision");
                    KvClient successor = scenario.client(promoted);
                    List<KeyValue> state = ClusterArchive.read(successor, Range.all());

                    successor.admin().acceptRestore();
                    List<String> queues = consumeQueues(successor);
                    ClusterArchive.start(old);
                    Map<String, List<Recorded>> history = workloads.finish();
                    KvClient original = scenario.client(old);
                    ClusterArchive.assertSameKeys(state, original, revision);

                    Map<String, String> values =
                            state.stream().collect(Collectors.toMap(KeyValue::keyText, KeyValue::valueText));
                    List<Recorded> acknowledged = Stream.of("ledger", "queue")
                            .flatMap(name -> history.get(name).stream())
                            .filter(call -> !keyOf(call).isEmpty() && workloads.wasAcknowledgedBefore(call, lostAt))
                            .toList();
                    List<Recorded> lost = acknowledged.stream()
                            .filter(call -> !values.containsKey(keyOf(call)))
                            .toList();
                    assertThat(lost)
                            .as("writes that were lost although the archive is complete up to %s", completeAt)
                            .noneMatch(call -> workloads.wasAcknowledgedBefore(call, completeAt));
                    assertEachMessageHasOneEffect(successor, queues, history.get("queue"), values);
                    assertBankContinues(promoted, values);
                    System.out.printf(
                            "lost %d of %d acknowledged ledger and queue writes, within the last %d ms;"
                                    + " promoted after %d ms, serving after %d ms%n",
                            lost.size(),
                            acknowledged.size(),
                            Duration.between(completeAt, lostAt).toMillis(),
                            untilPromoted.toMillis(),
                            untilServing.toMillis());

                    archive.assertRestores(new Random(SEED).nextLong(revision / 2, revision), original);
                }
            }
        }
    }

    /** Returns the unique key that the call writes, or an empty string. */
    private static String keyOf(Recorded recorded) {
        Object input = ((Call<?, ?>) recorded).input();
        return input instanceof Commit commit ? commit.key() : input instanceof String key ? key : "";
    }

    /** Handles the remaining messages and dead letters with a blind put, as the workload does. Returns their queues. */
    private static List<String> consumeQueues(KvClient client) {
        List<String> queues = Stream.of("work", "small", "audit")
                .flatMap(name -> Stream.of(QUEUE_KEYS + name, QUEUE_KEYS + name + ".dead"))
                .toList();
        for (String queue : queues) {
            client.queues()
                    .consume(
                            Consume.from(queue),
                            (message, tx) -> tx.put(QUEUE_KEYS + "effect/" + message.bodyText(), "0"));
        }
        return queues;
    }

    /**
     * A message must take effect once, before or after the promotion, if its commit is in the promoted state, and never
     * otherwise. Only a message that can expire or be discarded as a duplicate may have no effect.
     */
    private static void assertEachMessageHasOneEffect(
            KvClient client, List<String> queues, List<Recorded> calls, Map<String, String> promoted) {
        await("the promoted queues to drain")
                .until(() -> queues.stream()
                        .allMatch(queue ->
                                client.queues().find(queue).orElseThrow().messages() == 0));
        Map<String, Long> effects = new HashMap<>();
        for (String prefix : List.of(QUEUE_KEYS + "effect/", QUEUE_KEYS + "letter/")) {
            ClusterArchive.read(client, Range.prefix(prefix))
                    .forEach(key -> effects.merge(key.keyText().substring(prefix.length()), key.version(), Long::sum));
        }
        assertThat(effects)
                .isNotEmpty()
                .allSatisfy((message, count) ->
                        assertThat(count).as("effects of %s", message).isOne());
        for (Recorded call : calls) {
            if (((Call<?, ?>) call).input() instanceof Commit commit
                    && !commit.key().isEmpty()) {
                boolean isPromoted = Long.toString(commit.token()).equals(promoted.get(commit.key()));
                for (QueueMessage message : commit.sends()) {
                    if (!isPromoted
                            || (message.timeToLiveMillis() == 0
                                    && message.messageId().isEmpty())) {
                        assertThat(effects.containsKey(message.name()))
                                .as("whether %s of %s took effect", message, call.describe())
                                .isEqualTo(isPromoted);
                    }
                }
            }
        }
    }

    /** The workload opens its accounts only if there are none, and its checker knows their total. */
    private static void assertBankContinues(LocalCluster promoted, Map<String, String> values) throws IOException {
        assertThat(values).containsKey("bank/0");
        try (RunningWorkloads bank = new RunningWorkloads(promoted, SEED, "bank")) {
            bank.awaitCalls(20);
            bank.finish();
        }
    }
}
