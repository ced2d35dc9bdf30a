package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.MemberAddresses;
import io.ratiskv.server.tls.MemberTls;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.util.ExitUtils;

/**
 * The members n1, n2 … of one group over real Ratis, in this process; small entries, and snapshots only when asked for.
 */
final class LocalGroup implements AutoCloseable {

    /** The shortest. */
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** An election timeout that outlasts a busy machine and the random pauses of the JVM. */
    static final Duration LONG_ELECTION_TIMEOUT = Duration.ofSeconds(3);

    /** Largest entry, and so largest message of entries. */
    static final int ENTRY_BYTES_MAX = 64 << 10;

    final List<String> faults = new CopyOnWriteArrayList<>();
    private final Path root;
    private final List<MemberAddresses> members = new ArrayList<>();
    private final List<MemberAddresses> outside = new ArrayList<>();
    private final Map<String, Running> running = new TreeMap<>();

    private final Map<String, MemberTls> certificates = new HashMap<>();

    private final Map<String, RaftParts> parts = new HashMap<>();
    private boolean direct = true;
    private int entriesKept;
    private Duration timeoutOfOthers = ELECTION_TIMEOUT;

    private record Running(DataDirectory directory, RatisMember member) {}

    LocalGroup(Path root, int size) throws IOException {
        ExitUtils.disableSystemExit();
        this.root = root;
        for (int i = 1; i <= size; i++) {
            members.add(new MemberAddresses("n" + i, "127.0.0.1:" + FreePorts.free(), "127.0.0.1:" + i));
        }
    }

    RatisMember start(String id) throws IOException {
        DataDirectory directory = DataDirectory.open(directoryOf(id), "test", id);
        List<MemberAddresses> founders =
                outside.stream().anyMatch(other -> other.id().equals(id)) ? List.of() : members;
        RaftMemberConfig.Bind bind = new RaftMemberConfig.Bind("127.0.0.1", raftPort(id), certificates.get(id), direct);
        Duration electionTimeout = id.equals("n1") ? ELECTION_TIMEOUT : timeoutOfOthers;
        RatisMember member = new RatisSetup(id, founders, bind, electionTimeout)
                .log(new RaftMemberConfig.Log(256 << 10, entriesKept, ENTRY_BYTES_MAX))
                .parts(parts.getOrDefault(id, RaftParts.STANDARD))
                .onFault((sentence, cause) -> faults.add(id + ": " + sentence + " " + cause))
                .start(directory);
        running.put(id, new Running(directory, member));
        return member;
    }

    /** Starts a member that is not in the group, and waits to be added. */
    GroupMember startOutside(String id) throws IOException {
        MemberAddresses addresses = new MemberAddresses(id, "127.0.0.1:" + FreePorts.free(), "127.0.0.1:99");
        outside.add(addresses);
        return new GroupMember(start(id).group().self(), addresses.raftAddress(), addresses.clientAddress());
    }

    /** From its next start on it uses TLS. */
    void give(String id, MemberTls tls) {
        certificates.put(id, tls);
    }

    /** From its next start on it runs with these. */
    void give(String id, RaftParts own) {
        parts.put(id, own);
    }

    /** Of the members that start from now on, only n1 stands for election, so it stays the leader. */
    void electOnlyN1() {
        timeoutOfOthers = ScriptedGroup.NO_ELECTIONS;
    }

    /**
     * Of the members that start from now on, all but n1 have a long election timeout. The first election is quick, and
     * any member can lead. A pause deposes no leader, because the others refuse the pre-vote of n1.
     */
    void toleratePauses() {
        timeoutOfOthers = LONG_ELECTION_TIMEOUT;
    }

    /** Leaders that start from now on send everything over gRPC. */
    void useGrpcAlone() {
        direct = false;
    }

    /** Members that start from now on retain the log for absent voters. */
    void retainLog() {
        entriesKept = 1;
    }

    int raftPort(String id) {
        return Stream.concat(members.stream(), outside.stream())
                .filter(member -> member.id().equals(id))
                .mapToInt(member -> Integer.parseInt(member.raftAddress().split(":")[1]))
                .findFirst()
                .orElseThrow();
    }

    void stop(String id) throws IOException, InterruptedException {
        Running gone = running.remove(id);
        gone.member().close();
        gone.directory().close();
    }

    Path directoryOf(String id) {
        return root.resolve(id);
    }

    /** The id of the member that leads, once one is ready. */
    String leader() {
        return await("a leader").atMost(TIMEOUT).until(this::ready, id -> !id.isEmpty());
    }

    RatisMember member(String id) {
        return running.get(id).member();
    }

    /** Proposes an entry that puts so many bytes under the key. */
    CompletableFuture<?> propose(String key, int bytes) {
        return propose(member(leader()), key, new byte[bytes]);
    }

    /** Writes so many keys, each with a random value of three quarters of the largest entry. */
    void putIncompressible(String prefix, int count) throws Exception {
        RatisMember leader = member(leader());
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[ENTRY_BYTES_MAX * 3 / 4];
            new Random((prefix + i).hashCode()).nextBytes(value);
            propose(leader, prefix + i, value).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static CompletableFuture<?> propose(RatisMember leader, String key, byte[] value) {
        return leader.log().propose(RatisSetup.put(key, value));
    }

    void put(String key, int bytes) throws Exception {
        propose(key, bytes).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Has the leader purge the closed segments of its log, so that a stopped member needs a snapshot. */
    void purgeLogWithout(String stopped) throws Exception {
        RatisMember leader = member(leader());
        // Until the member counts as silent, the leader would begin a transfer to it, and wait for that to time out.
        await().until(() -> ((KvStateMachine) leader.division().getStateMachine())
                .appenders().stream()
                        .filter(to -> to.getFollowerId().toString().equals(stopped))
                        .anyMatch(
                                to -> to.getFollower().getLastRpcResponseTime().elapsedTimeMs()
                                        > ELECTION_TIMEOUT.toMillis()));
        long start = leader.committedLog().start();
        leader.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        await().until(() -> leader.committedLog().start() > start);
    }

    /** Until all that run have applied what is committed. */
    void awaitAllApplied() {
        await("all to have applied all").atMost(TIMEOUT).until(() -> {
            long last = member(leader()).log().status().commitIndex();
            return running.values().stream()
                    .allMatch(each -> each.member().log().status().appliedIndex() >= last);
        });
    }

    /** All together: one by one, the first would be missed, and the last would wait for the others. */
    @Override
    public void close() throws Exception {
        CompletableFuture.allOf(List.copyOf(running.values()).stream()
                        .map(member -> CompletableFuture.runAsync(() -> close(member)))
                        .toArray(CompletableFuture[]::new))
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        running.clear();
    }

    private static void close(Running gone) {
        try {
            gone.member().close();
            gone.directory().close();
        } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    private String ready() {
        return running.entrySet().stream()
                .filter(e -> e.getValue().member().log().status().leaderReady())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("");
    }
}
