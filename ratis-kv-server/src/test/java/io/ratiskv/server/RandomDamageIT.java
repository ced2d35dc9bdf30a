package io.ratiskv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.HashRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.protocol.IdentifyRequest;
import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.KeyValue;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SnapshotRequest;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.server.RandomDamage.Kind;
import io.ratiskv.server.mvcc.MvccStore;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.testing.EmbeddedCluster;
import io.ratiskv.server.transport.OneRequest;
import io.ratiskv.testing.TestSeed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * In each round, one of three members stops or crashes, has one random file damaged, and starts. It must either serve
 * the cluster's state again, or stop with a message, or report in its status that its store is damaged. No read may
 * return wrong data in between. A member that does not heal is wiped, as its message advises. Damage that nothing has
 * read yet stays for the following rounds.
 *
 * <p>All members run in this process, which makes a round cheap. The seed determines the choices, but not the timing,
 * which decides what files there are to choose from. The short test therefore names its files.
 */
class RandomDamageIT {
    private static final int VICTIM = 2;
    private static final int KEYS = 40;
    private static final String DAMAGE_ALARM = "its store is damaged";

    @TempDir
    Path root;

    private final List<String> faultsOfHealthy = new CopyOnWriteArrayList<>();
    /** The keys at each revision that a write has reported. */
    private final TreeMap<Long, Map<String, ByteString>> states =
            new TreeMap<>(Map.of(MvccStore.EMPTY_REVISION, Map.of()));

    private Random random;
    private EmbeddedCluster cluster;
    private List<String> faultsOfVictim = List.of();

    @Test
    void a_member_with_a_damaged_file_heals_or_stops_and_never_returns_wrong_data() throws Exception {
        run(
                1,
                List.of(
                        fixed("store/.*\\.sst", Kind.FLIPPED_BIT),
                        fixed(".*/current/log_.*", Kind.TRUNCATED),
                        fixed(".*/current/raft-meta", Kind.ZEROED_TAIL),
                        fixed(".*/current/raft-meta\\.conf", Kind.FLIPPED_BIT),
                        fixed("member\\.properties", Kind.FLIPPED_BIT),
                        fixed("store/MANIFEST-.*", Kind.EMPTIED)));
    }

    @Test
    @Tag("soak")
    @Timeout(4 * 3600)
    void a_member_heals_or_stops_and_never_returns_wrong_data_over_hundreds_of_damaged_files() throws Exception {
        run(
                Long.getLong("damage.seed", TestSeed.get()),
                Collections.nCopies(Integer.getInteger("damage.rounds", 60), RandomDamage::inflict));
    }

    private interface Round {
        String inflict(RandomDamage damage, Path directory) throws IOException;
    }

    private static Round fixed(String pathRegex, Kind kind) {
        return (damage, directory) -> damage.inflict(directory, pathRegex, kind);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    private void run(long seed, List<Round> rounds) throws Exception {
        random = new Random(seed);
        RandomDamage damage = new RandomDamage(new Random(random.nextLong()));
        cluster = EmbeddedCluster.numberedFrom(
                0, root, VICTIM + 1, "--raft.log-preserved-entries=0", "--storage.min-free-bytes=0");
        start(0, faultsOfHealthy);
        start(1, faultsOfHealthy);
        startVictim();
        write(KEYS);
        assertThat(healsOrStops("the first start")).isEmpty();
        for (int round = 1; round <= rounds.size(); round++) {
            work();
            boolean crashed = random.nextBoolean() && crashVictim();
            stopVictim();
            String what = "seed " + seed + ", round " + round + ", " + (crashed ? "crashed, " : "stopped, ")
                    + rounds.get(round - 1).inflict(damage, directory(VICTIM));
            write(1);
            String refusal = restart(what);
            System.out.println(what + ": " + (refusal.isEmpty() ? "healed" : refusal));
            if (!refusal.isEmpty()) {
                stopVictim();
                DurableFiles.deleteTree(directory(VICTIM));
                assertThat(restart(what + ", wiped")).isEmpty();
            }
            assertThat(faultsOfHealthy).as(what).isEmpty();
        }
    }

    /** Gives the victim tables, snapshots, closed segments, and a log that no longer starts at its first entry. */
    private void work() throws IOException {
        write(1 + random.nextInt(10));
        if (random.nextInt(3) == 0) {
            Request.Builder move = Request.newBuilder()
                    .setMembership(MembershipRequest.newBuilder().setMoveLeader("n" + random.nextInt(2)));
            eventually("a new term")
                    .until(() -> ask(0, move).getMembership().getDone()
                            || ask(1, move).getMembership().getDone());
            write(1);
        }
        for (int member = 0; member <= VICTIM; member++) {
            if (random.nextInt(3) == 0) {
                ask(member, Request.newBuilder().setSnapshot(SnapshotRequest.getDefaultInstance()));
            }
        }
        write(random.nextInt(5));
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            String key = "key" + random.nextInt(KEYS);
            byte[] value = new byte[1 + random.nextInt(2_000)];
            random.nextBytes(value);
            Map<String, ByteString> state = new HashMap<>(states.lastEntry().getValue());
            state.put(key, ByteString.copyFrom(value));
            Request.Builder put = Request.newBuilder()
                    .setPut(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(state.get(key)));
            Response written = eventually("a write")
                    .until(
                            () -> {
                                Response first = ask(0, put);
                                return first.hasPut() ? first : ask(1, put);
                            },
                            Response::hasPut);
            states.put(written.getPut().getRevision(), state);
        }
    }

    /** Returns the message with which the victim has stopped; empty if it has healed. */
    private String restart(String what) throws IOException, InterruptedException {
        try {
            startVictim();
        } catch (DataDirectoryException refused) {
            assertThat(refused).as(what).hasMessageContaining(directory(VICTIM).toString());
            return String.valueOf(refused.getMessage());
        } catch (IOException | RuntimeException e) {
            throw new AssertionError(what + ": the start failed without naming a remedy", e);
        }
        return healsOrStops(what);
    }

    private String healsOrStops(String what) throws IOException {
        eventually(what).until(() -> {
            readsCorrectly(Consistency.LOCAL, what);
            return !faultsOfVictim.isEmpty()
                    || reportsDamage()
                    || (isMember() && readsCorrectly(Consistency.LINEARIZABLE, what) && hasSameHash(what));
        });
        if (!faultsOfVictim.isEmpty()) {
            return faultsOfVictim.get(0);
        }
        return reportsDamage() ? DAMAGE_ALARM : "";
    }

    private boolean reportsDamage() throws IOException {
        Response status = ask(VICTIM, Request.newBuilder().setStatus(StatusRequest.getDefaultInstance()));
        return status.getStatus().getAlarmsList().stream().anyMatch(alarm -> alarm.contains(DAMAGE_ALARM));
    }

    /** Returns whether the victim has responded with data. */
    private boolean readsCorrectly(Consistency consistency, String what) throws IOException {
        Response response = ask(
                VICTIM,
                Request.newBuilder()
                        .setRange(RangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("key"))
                                .setRangeEnd(ByteString.copyFromUtf8("kez"))
                                .setConsistency(consistency)));
        // After a fault, a real process would no longer exist.
        if (!response.hasRange() || !faultsOfVictim.isEmpty()) {
            return false;
        }
        Map<String, ByteString> found = response.getRange().getKvsList().stream()
                .collect(Collectors.toMap(kv -> kv.getKey().toStringUtf8(), KeyValue::getValue));
        long revision = consistency == Consistency.LOCAL ? response.getRange().getRevision() : states.lastKey();
        // A revision that no write has reported is an earlier attempt of the next write.
        Map<String, ByteString> expected = states.ceilingEntry(revision).getValue();
        assertThat(found)
                .as("%s: a %s read at revision %d", what, consistency, revision)
                .isEqualTo(expected);
        return true;
    }

    /** Whether the victim and another member agree on a configuration that contains the victim. */
    private boolean isMember() throws IOException {
        Request.Builder identify = Request.newBuilder().setIdentify(IdentifyRequest.getDefaultInstance());
        IdentifyResponse own = ask(VICTIM, identify).getIdentify();
        return own.getMembersCount() > 0
                && own.getMembersList().equals(ask(0, identify).getIdentify().getMembersList());
    }

    private boolean hasSameHash(String what) throws IOException {
        Request.Builder hash = Request.newBuilder().setHash(HashRequest.getDefaultInstance());
        HashResponse own = ask(VICTIM, hash).getHash();
        HashResponse other = ask(0, hash).getHash();
        if (own.getAppliedIndex() != other.getAppliedIndex()) {
            return false;
        }
        assertThat(own.getHash()).as(what).isEqualTo(other.getHash());
        return true;
    }

    /** Replaces the victim's files with a copy from while it ran. Returns false if they changed during the copy. */
    private boolean crashVictim() throws IOException, InterruptedException {
        Path data = directory(VICTIM);
        Path image = root.resolve("image");
        DurableFiles.deleteTree(image);
        try (Stream<Path> tree = Files.walk(data)) {
            for (Path path : tree.toList()) {
                Path copy = image.resolve(data.relativize(path));
                if (path.toString().endsWith(".sst")) {
                    Files.createLink(copy, path);
                } else {
                    Files.copy(path, copy);
                }
            }
        } catch (NoSuchFileException | UncheckedIOException changed) {
            return false;
        }
        stopVictim();
        DurableFiles.deleteTree(data);
        Files.move(image, data);
        return true;
    }

    private void startVictim() throws IOException, InterruptedException {
        faultsOfVictim = new CopyOnWriteArrayList<>();
        start(VICTIM, faultsOfVictim);
    }

    private void stopVictim() throws IOException, InterruptedException {
        cluster.member(VICTIM).stop();
    }

    private void start(int member, List<String> faults) throws IOException, InterruptedException {
        cluster.member(member)
                .onFault((sentence, cause) -> faults.add(sentence))
                .start(
                        // The victim must not lead, because a fault does not end it here.
                        "--raft.election-timeout-min=" + (member == VICTIM ? "60s" : "1s"),
                        "--raft.election-timeout-max=" + (member == VICTIM ? "120s" : "2s"));
    }

    private Response ask(int member, Request.Builder request) throws IOException {
        return OneRequest.send(cluster.member(member).clientPort(), request);
    }

    private Path directory(int member) {
        return root.resolve("n" + member);
    }

    private static ConditionFactory eventually(String what) {
        return await(what)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50));
    }
}
