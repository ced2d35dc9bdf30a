package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.fault.FileDamage;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Flips a bit in a table of one member while a second member is down, so that the majority depends on the first. */
@Tag("soak")
class DamagedTableIT {
    /** More than one segment of the log, so that a snapshot purges its beginning. */
    private static final int KEYS = 40;

    private static final int VALUE_BYTES = 256 * 1024;

    @Test
    void a_table_that_no_snapshot_contains_is_not_certified_and_is_rebuilt_from_the_log() throws IOException {
        try (LocalCluster cluster = start("damaged-new-table");
                Scenario scenario = new Scenario()) {
            KvClient client = scenario.client(cluster);
            Member damaged = cluster.member("n1");
            cluster.member("n3").kill();
            write(client, 8);
            cluster.awaitServing(damaged, TIMEOUT);
            stopAndDamage(damaged);
            damaged.start();

            // Its background scan may meet the damage before the snapshot does.
            await().until(() -> {
                assertThatThrownBy(() -> damaged.takeSnapshot(TIMEOUT)).isInstanceOf(IOException.class);
                return !damaged.process().isAlive();
            });
            assertThat(damaged.process().log()).contains("rebuilds the store");

            damaged.start();
            cluster.awaitServing(damaged, TIMEOUT);
            assertThat(refusedReads(damaged, 8)).isZero();
            damaged.takeSnapshot(TIMEOUT);
            client.put("after", "1");
            cluster.member("n3").start();
            cluster.awaitSameState(TIMEOUT);
        }
    }

    @Test
    void a_table_that_cannot_be_rebuilt_fails_local_reads_but_stops_no_member_and_is_not_replicated()
            throws IOException {
        try (LocalCluster cluster = start("damaged-old-table");
                Scenario scenario = new Scenario()) {
            KvClient client = scenario.client(cluster);
            Member damaged = cluster.member("n1");
            Member absent = cluster.member("n3");
            absent.kill();
            write(client, KEYS);
            cluster.member("n2").takeSnapshot(TIMEOUT);
            cluster.awaitServing(damaged, TIMEOUT);
            damaged.takeSnapshot(TIMEOUT);
            await("the log to be purged")
                    .until(() ->
                            FileDamage.find(damaged.dataDirectory(), "log_0-.*").isEmpty());
            stopAndDamage(damaged);
            damaged.start();
            cluster.awaitServing(damaged, TIMEOUT);

            assertThat(refusedReads(damaged, KEYS)).isPositive();
            await().until(() -> damaged.process().log().contains("cannot rebuild its damaged store"));
            for (int i = 0; i < KEYS; i++) {
                assertThat(client.get(key(i)).orElseThrow().value().toArray()).isEqualTo(value(i));
            }
            Scenario.restartAs(cluster, damaged, damaged.command());
            client.put("with the vote of the damaged member", "1");

            absent.start();
            cluster.awaitServing(absent, TIMEOUT);
            assertThat(refusedReads(absent, KEYS)).isZero();
            cluster.requireAlive();
        }
    }

    /** One table holds all values. */
    private static LocalCluster start(String name) {
        return LocalCluster.start(Scenario.spec(name)
                .setting("storage.write-buffer-bytes", "128MiB")
                .setting("raft.log-preserved-entries", "0"));
    }

    private static void stopAndDamage(Member member) {
        member.process().terminate();
        assertThat(member.process().awaitExit(TIMEOUT)).hasValue(0);
        List<Path> tables = FileDamage.find(member.dataDirectory().resolve("store"), ".*\\.sst");
        FileDamage.flipBit(tables.stream()
                .max(Comparator.comparingLong(table -> table.toFile().length()))
                .orElseThrow());
    }

    /** Reads all keys from this member. Each response is the right value, or names the damage. */
    private static int refusedReads(Member member, int keys) throws IOException {
        int refused = 0;
        try (WireConnection connection = member.connect(TIMEOUT)) {
            for (int i = 0; i < keys; i++) {
                Response response = connection.get(key(i), Consistency.LOCAL);
                if (response.hasError()) {
                    assertThat(response.getError().getCode()).isEqualTo(ErrorCode.UNAVAILABLE);
                    assertThat(response.getError().getMessage()).contains("damaged");
                    refused++;
                } else {
                    assertThat(response.getRange().getKvs(0).getValue().toByteArray())
                            .isEqualTo(value(i));
                }
            }
        }
        return refused;
    }

    private static void write(KvClient client, int keys) {
        IntStream.range(0, keys).forEach(i -> client.withDeadline(TIMEOUT).put(Put.of(key(i), value(i))));
    }

    private static String key(int i) {
        return "damaged/" + i;
    }

    private static byte[] value(int i) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(i).nextBytes(value);
        return value;
    }
}
