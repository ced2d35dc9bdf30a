package io.ratiskv.server.compaction;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.raft.RatisSetup;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.space.SpaceLevel;
import io.ratiskv.server.space.SpaceLimits;
import io.ratiskv.server.space.SpaceMeasurement;
import io.ratiskv.server.space.SpacePolicy;
import io.ratiskv.server.space.SpaceReport;
import io.ratiskv.testing.FreePorts;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose disk others have filled, over real Ratis. */
class SpaceReclaimerIT {

    /** More than two of the shortest pauses between rounds. */
    private static final Duration WATCHED = Duration.ofSeconds(5);

    private static final SpaceReport FULL = full(16 << 20);

    @TempDir
    Path root;

    private final List<String> faults = new CopyOnWriteArrayList<>();

    @Test
    void small_amounts_of_freed_data_do_not_trigger_repeated_rewrites_on_a_full_disk() throws Exception {
        ExitUtils.disableSystemExit();
        try (DataDirectory directory = DataDirectory.open(root, "test", "n1");
                RatisMember member = start(directory);
                SpaceReclaimer reclaimer = new SpaceReclaimer(
                        member.state(), member.snapshots(), () -> FULL, (sentence, cause) -> faults.add(sentence))) {
            await().until(() -> member.log().status().leaderReady());
            for (int i = 0; i < 100; i++) {
                put(member, "key " + i, 10_000);
            }
            member.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            reclaimer.start();
            await().until(() -> reclaimer.rounds() > 0);

            // Leases end, and history goes: a little is always freed, also on a full disk.
            long until = System.nanoTime() + WATCHED.toNanos();
            await().pollInterval(Duration.ofMillis(50)).until(() -> {
                put(member, "small", 1);
                propose(
                        member,
                        Command.newBuilder()
                                .setCompact(CompactRequest.newBuilder()
                                        .setRevision(member.state().get().revision())));
                member.state().get().scrub(100);
                return System.nanoTime() >= until;
            });

            assertThat(reclaimer.rounds()).isEqualTo(1);
            assertThat(faults).isEmpty();
        }
    }

    @Test
    void space_of_a_large_delete_is_reclaimed_by_rewriting_before_history_is_compacted_early() throws Exception {
        ExitUtils.disableSystemExit();
        SpacePolicy policy = new SpacePolicy(new SpaceLimits(32 << 20, 0, 0), 0);
        try (DataDirectory directory = DataDirectory.open(root, "test", "n1");
                RatisMember member = start(directory)) {
            await().until(() -> member.log().status().leaderReady());
            SpaceMeasurement unlimitedDisk = new SpaceMeasurement(0, 0, 0, Long.MAX_VALUE, 0);
            Supplier<SpaceReport> space = () -> {
                synchronized (policy) {
                    return policy.evaluate(
                            unlimitedDisk.withStore(member.state().get().space().size()));
                }
            };
            fill(member, "deleted", 16);
            propose(
                    member,
                    Command.newBuilder()
                            .setDeleteRange(DeleteRangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("d"))
                                    .setRangeEnd(ByteString.copyFromUtf8("e"))));
            long deletion = member.state().get().revision();
            member.state().get().flush();
            assertThat(space.get().level()).isNotEqualTo(SpaceLevel.ROOMY);

            try (SpaceReclaimer reclaimer = new SpaceReclaimer(
                    member.state(), member.snapshots(), space, (sentence, cause) -> faults.add(sentence))) {
                reclaimer.start();
                await().until(() -> reclaimer.rounds() > 0);
                assertThat(space.get().level()).isEqualTo(SpaceLevel.ROOMY);
                assertThat(reclaimer.compactRevisionNeeded()).isZero();

                fill(member, "kept", 14);
                await().until(() -> reclaimer.compactRevisionNeeded() == deletion);
            }
            assertThat(faults).isEmpty();
        }
    }

    @Test
    void the_space_of_deleted_messages_is_reclaimed_without_waiting_for_the_next_timed_round() throws Exception {
        ExitUtils.disableSystemExit();
        try (DataDirectory directory = DataDirectory.open(root, "test", "n1");
                RatisMember member = start(directory);
                SpaceReclaimer reclaimer = new SpaceReclaimer(
                        member.state(), member.snapshots(), () -> FULL, (sentence, cause) -> faults.add(sentence))) {
            await().until(() -> member.log().status().leaderReady());
            propose(member, parsed("queue { define { name: 'jobs' } }"));
            byte[] body = new byte[1 << 19];
            new Random(1).nextBytes(body);
            for (int i = 0; i < 8; i++) {
                Command.Builder send = parsed("commit { writes { send { queue: 'jobs' } } }");
                send.getCommitBuilder().getWritesBuilder(0).getSendBuilder().setBody(ByteString.copyFrom(body));
                propose(member, send);
            }
            member.state().get().flush();
            reclaimer.start();
            await().until(() -> reclaimer.rounds() > 0);

            // Beside these rows, the deletions are too few for RocksDB to compact their table by itself.
            for (int i = 0; i < 50; i++) {
                propose(member, parsed("lease_grant { ttl_ms: 3600000 }"));
            }
            propose(member, parsed("queue { purge: 'jobs' }"));

            await().atMost(Duration.ofNanos(ReclaimPace.UNCONDITIONAL_NANOS).minusSeconds(10))
                    .until(() -> member.state().get().space().size().usedBytes() < body.length);
            assertThat(faults).isEmpty();
        }
    }

    @Test
    void no_round_starts_until_the_disk_has_space_for_a_flush() throws Exception {
        ExitUtils.disableSystemExit();
        AtomicReference<SpaceReport> report = new AtomicReference<>(full(0));
        AtomicInteger checks = new AtomicInteger();
        Supplier<SpaceReport> space = () -> {
            checks.incrementAndGet();
            return report.get();
        };
        try (DataDirectory directory = DataDirectory.open(root, "test", "n1");
                RatisMember member = start(directory);
                SpaceReclaimer reclaimer = new SpaceReclaimer(
                        member.state(), member.snapshots(), space, (sentence, cause) -> faults.add(sentence))) {
            await().until(() -> member.log().status().leaderReady());
            put(member, "key", 10_000);
            reclaimer.start();
            await().until(() -> checks.get() > 16);
            assertThat(reclaimer.rounds()).isZero();

            report.set(FULL);
            await().until(() -> reclaimer.rounds() > 0);
            assertThat(faults).isEmpty();
        }
    }

    @Test
    void the_space_of_a_large_delete_returns_to_a_roomy_disk_although_nothing_more_is_written() throws Exception {
        ExitUtils.disableSystemExit();
        SpaceReport roomy = new SpaceReport(
                SpaceLevel.ROOMY,
                SpaceLevel.ROOMY,
                FULL.limits(),
                full(1L << 40).figures(),
                0,
                0);
        try (DataDirectory directory = DataDirectory.open(root, "test", "n1");
                RatisMember member = start(directory);
                SpaceReclaimer reclaimer = new SpaceReclaimer(
                        member.state(), member.snapshots(), () -> roomy, (sentence, cause) -> faults.add(sentence))) {
            await().until(() -> member.log().status().leaderReady());
            fill(member, "deleted", 40);
            propose(member, parsed("delete_range { key: 'd' range_end: 'e' }"));
            member.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            propose(member, parsed("compact { revision: " + member.state().get().revision() + " }"));
            assertThat(member.state().get().scrub(1_000)).isFalse();
            assertThat(bytesOfAllTables(root.toFile())).isGreaterThan(80 << 20);

            reclaimer.start();

            // As an idle leader does once a minute.
            CommandBatch empty =
                    CommandBatch.newBuilder().setFormat(LogFormat.VERSION).build();
            await().until(() -> {
                member.log().propose(empty).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                return bytesOfAllTables(root.toFile()) < 1 << 20;
            });
            assertThat(faults).isEmpty();
        }
    }

    private static long bytesOfAllTables(File file) {
        File[] children = file.listFiles();
        if (children == null) {
            return file.getName().endsWith(".sst") ? file.length() : 0;
        }
        return Arrays.stream(children)
                .mapToLong(SpaceReclaimerIT::bytesOfAllTables)
                .sum();
    }

    private static SpaceReport full(long freeBytes) {
        SpaceMeasurement figures = new SpaceMeasurement(0, 0, 0, freeBytes, 0);
        return new SpaceReport(SpaceLevel.ROOMY, SpaceLevel.FULL, new SpaceLimits(0, 0, 0), figures, 0, 0);
    }

    private static Command.Builder parsed(String command) throws TextFormat.ParseException {
        return TextFormat.parse(command, Command.class).toBuilder();
    }

    /** With values that cannot be compressed. */
    private static void fill(RatisMember member, String prefix, int mebibytes) throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < 2 * mebibytes; i++) {
            byte[] value = new byte[1 << 19];
            random.nextBytes(value);
            propose(
                    member,
                    Command.newBuilder()
                            .setPut(PutRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8(prefix + i))
                                    .setValue(ByteString.copyFrom(value))));
        }
        member.state().get().flush();
    }

    private RatisMember start(DataDirectory directory) throws Exception {
        return RatisSetup.alone(FreePorts.free())
                .onFault((sentence, cause) -> faults.add(sentence))
                .start(directory);
    }

    private static void put(RatisMember member, String key, int bytes) throws Exception {
        propose(
                member,
                Command.newBuilder()
                        .setPut(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFrom(new byte[bytes]))));
    }

    private static void propose(RatisMember member, Command.Builder command) throws Exception {
        member.log()
                .propose(CommandBatch.newBuilder()
                        .setFormat(LogFormat.VERSION)
                        .addCommands(command)
                        .build())
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
