package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.fault.FileDamage;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.KeyValue;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Damages one follower's files while it is down. The follower must recover completely or refuse to start with a message
 * that names the damage, and every response that it sends must be correct. The other two members continue.
 *
 * <p>Every build covers the cases tagged as soak on a single member, in the server's {@code RatisMemberIT},
 * {@code LogTailRepairTest} and {@code SnapshotArchiveTest}.
 */
class DamagedFilesIT {
    private static final int KEYS = 40;
    private static final int VALUE_BYTES = 256 * 1024;
    private static final List<byte[]> VALUES =
            IntStream.range(0, KEYS).mapToObj(DamagedFilesIT::randomBytes).toList();
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(10);

    private static LocalCluster cluster;
    private static Scenario scenario;
    private static KvClient client;

    private enum Fate {
        HEALED,
        REFUSED
    }

    @BeforeAll
    static void start() {
        cluster = LocalCluster.start(Scenario.spec("damaged-files").setting("raft.log-segment-bytes", "8MiB"));
        scenario = new Scenario();
        client = scenario.client(cluster);
        write();
        cluster.awaitSameState(TIMEOUT);
    }

    @AfterAll
    static void stop() {
        scenario.close();
        cluster.close();
    }

    private static void write() {
        for (int i = 0; i < KEYS; i++) {
            client.put(Put.of(key(i), value(i)));
        }
    }

    @Test
    @Tag("soak")
    void a_member_recovers_from_a_zeroed_tail_of_the_last_log_record() {
        heals(member -> FileDamage.zeroTail(openSegment(member), 10));
    }

    @Test
    @Tag("soak")
    void a_member_recovers_from_a_truncated_last_log_record() {
        heals(member -> FileDamage.truncateTail(openSegment(member), 10));
    }

    @Test
    void a_flipped_bit_in_a_closed_segment_of_the_log_is_never_served() {
        isNeverServed(member -> FileDamage.flipBit(first(member, "log_\\d+-\\d+")));
    }

    @Test
    @Tag("soak")
    void a_flipped_bit_in_the_open_segment_of_the_log_is_never_served() {
        isNeverServed(member -> FileDamage.flipBit(openSegment(member)));
    }

    @Test
    @Tag("soak")
    void a_flipped_bit_in_a_file_of_a_snapshot_is_never_served() {
        isNeverServed(member -> {
            List<Path> files = FileDamage.find(member.dataDirectory().resolve("raft"), ".*\\.sst");
            FileDamage.flipBit(files.get(files.size() - 1));
            // A start uses the snapshot only if it must rebuild the store.
            io.ratiskv.jepsen.cluster.Directories.delete(member.dataDirectory().resolve("store"));
        });
    }

    @Test
    @Tag("soak")
    void a_flipped_bit_in_a_file_of_the_live_store_is_never_served() {
        isNeverServed(member -> {
            List<Path> files = FileDamage.find(member.dataDirectory().resolve("store"), ".*\\.sst");
            FileDamage.flipBit(files.get(files.size() - 1));
        });
    }

    @Test
    @Tag("soak")
    void a_member_recovers_from_a_deleted_store_directory() {
        heals(member -> io.ratiskv.jepsen.cluster.Directories.delete(
                member.dataDirectory().resolve("store")));
    }

    @Test
    @Tag("soak")
    void a_member_recovers_from_a_half_written_snapshot() {
        heals(DamagedFilesIT::halfWriteSnapshot);
    }

    private static void halfWriteSnapshot(Member member) {
        try {
            Path manifest = FileDamage.find(member.dataDirectory().resolve("raft"), "(?i).*manifest.*").stream()
                    .filter(p -> p.toString().contains("snapshot."))
                    .findFirst()
                    .orElseThrow();
            Path sm = manifest.getParent().getParent();
            Path half = Files.createDirectory(sm.resolve("snapshot.99_999999"));
            Files.write(half.resolve("000042.sst"), new byte[1_000]);
            Path temporary = Files.createDirectory(sm.resolve("tmp.next"));
            Files.write(temporary.resolve("000043.sst"), new byte[1_000]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void heals(Consumer<Member> damage) {
        assertThat(damageAndStart(cluster.follower(), damage)).isEqualTo(Fate.HEALED);
    }

    private static void isNeverServed(Consumer<Member> damage) {
        Member member = cluster.follower();
        try {
            damageAndStart(member, damage);
        } finally {
            // Rebuild the member for the next test, because the flipped bit may still be there unread.
            member.killAndWipe();
            member.start();
            cluster.awaitServing(member, TIMEOUT);
            cluster.awaitSameState(TIMEOUT);
        }
    }

    /** Damages a follower's files while it is down and starts it; whatever it does, it must be right. */
    private static Fate damageAndStart(Member member, Consumer<Member> damage) {
        takeSnapshot(member);
        // More than one segment of entries that only the log has: the snapshot purges the segments that it covers.
        write();
        cluster.awaitSameState(TIMEOUT);
        member.kill();
        damage.accept(member);
        int before = member.process().log().length();
        member.start();
        Fate fate = Poll.until(member.id() + " to heal or refuse", TIMEOUT, () -> fate(member));
        if (fate == Fate.REFUSED) {
            String output = member.process().log().substring(before);
            assertThat(output)
                    .as("names the damaged thing")
                    .contains(member.dataDirectory().toString());
            assertThat(member.process().awaitExit(ASK_TIMEOUT).orElseThrow()).isPositive();
        } else {
            cluster.awaitSameState(TIMEOUT);
        }
        assertThat(client.get(key(0)).orElseThrow().value().toArray()).isEqualTo(value(0));
        return fate;
    }

    private static void takeSnapshot(Member member) {
        try {
            member.takeSnapshot(TIMEOUT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<Fate> fate(Member member) {
        if (!member.process().isAlive()) {
            return Optional.of(Fate.REFUSED);
        }
        try (WireConnection connection = member.connect(ASK_TIMEOUT)) {
            boolean all = true;
            for (int i = 0; i < KEYS; i++) {
                all &= answersTruth(connection, i);
            }
            return all ? Optional.of(Fate.HEALED) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the member serves this key. Fails if it returns a value that was never written. */
    private static boolean answersTruth(WireConnection connection, int i) throws IOException {
        Response local = connection.call(Request.newBuilder()
                .setRange(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key(i)))
                        .setConsistency(Consistency.LOCAL)));
        for (KeyValue found : local.getRange().getKvsList()) {
            assertThat(found.getValue().toByteArray()).as(key(i)).isEqualTo(value(i));
        }
        Response linearizable = connection.get(key(i), Consistency.LINEARIZABLE);
        if (linearizable.hasRange()) {
            assertThat(linearizable.getRange().getKvsList()).as(key(i)).hasSize(1);
            assertThat(linearizable.getRange().getKvs(0).getValue().toByteArray())
                    .as(key(i))
                    .isEqualTo(value(i));
        }
        return linearizable.hasRange();
    }

    private static Path openSegment(Member member) {
        return first(member, "log_inprogress_\\d+");
    }

    private static Path first(Member member, String nameRegex) {
        return FileDamage.find(member.dataDirectory(), nameRegex).get(0);
    }

    private static String key(int i) {
        return "damaged/" + i;
    }

    private static byte[] value(int i) {
        return VALUES.get(i);
    }

    private static byte[] randomBytes(int seed) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(seed).nextBytes(value);
        return value;
    }
}
