package io.ratiskv.server.transport;

import static io.ratiskv.server.tls.CertificateDirectory.MEMBERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.IdentifyRequest;
import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.Introduction;
import io.ratiskv.protocol.Member;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.Topology;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.server.KvServer;
import io.ratiskv.server.ServerParts;
import io.ratiskv.server.apply.RestoredStateInit;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.NewMemberDisk;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.Timeouts;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster that n0 has founded alone, and to which n1 and n2 were added. Every member has a host of its own, and
 * always starts with its original settings. Only Linux has all of 127.0.0.0/8 by default.
 */
@EnabledOnOs(OS.LINUX)
class LostDiskIT {
    private static final Request.Builder STATUS = Request.newBuilder().setStatus(StatusRequest.getDefaultInstance());

    /** A founder that waits this long cannot found a cluster before a wait of the test fails. */
    private static final String ENDLESS_WAIT = Timeouts.BEYOND_TIMEOUT.toMinutes() + "m";

    @TempDir
    Path root;

    private final List<Integer> ports = FreePorts.free(6);
    private final KvServer[] servers = new KvServer[3];
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private boolean secured;

    @BeforeEach
    void keepRunning() {
        ExitUtils.disableSystemExit();
    }

    @AfterEach
    void stop() throws Exception {
        stop(0, 1, 2);
        assertThat(faults).isEmpty();
    }

    @Test
    void the_founder_and_an_added_member_of_a_secured_cluster_rejoin_after_losing_their_disks() throws Exception {
        secured = true;
        String history = grow();

        for (int i : List.of(0, 2)) {
            wipe(i);
            start(i, ENDLESS_WAIT);
            awaitMember(i);

            assertThat(has(i, "paid")).isTrue();
            assertThat(status(i).getHistory().getId()).isEqualTo(history);
            assertThat(data(i).resolve("earlier")).doesNotExist();
        }
    }

    @Test
    void a_founder_that_was_cut_off_yields_and_reports_the_writes_that_it_has_accepted() throws Exception {
        String history = grow();
        stop(1, 2);
        wipe(0);
        start(0, "0s");
        put("accepted alone", 0);
        assertThat(status(0).getHistory().getId()).isNotEqualTo(history);

        start(1, "0s");
        start(2, "0s");
        awaitMember(0);

        assertThat(has(0, "paid")).isTrue();
        assertThat(has(0, "accepted alone")).isFalse();
        assertThat(data(0).resolve("earlier/store")).isDirectory();
        await().until(() -> status(1).getOtherHistoriesCount() == 0);
        assertThat(status(0).getAlarmsList()).anyMatch(alarm -> alarm.contains("only copy of acknowledged writes"));
    }

    @Test
    void a_founder_that_yields_before_it_has_replayed_its_log_keeps_that_log() throws Exception {
        grow();
        stop(1, 2);
        wipe(0);
        start(0, "0s");
        put("accepted alone", 0);
        stop(0);
        // As after a crash before the first flush.
        DurableFiles.deleteTree(data(0).resolve("store"));
        try (Stream<Path> groups = Files.list(data(0).resolve("raft"))) {
            Path group = groups.findFirst().orElseThrow();
            DurableFiles.deleteTree(group.resolve("sm"));
            Files.deleteIfExists(group.resolve("committed"));
        }

        start(1, "0s");
        start(2, "0s");
        start(
                0,
                "0s",
                "--raft.election-timeout-min=50s",
                "--raft.election-timeout-max=60s",
                "--raft.request-timeout=60s");
        awaitMember(0);

        assertThat(data(0).resolve("earlier/raft")).isDirectory();
    }

    @Test
    void a_restored_member_does_not_yield_to_a_returning_member_and_both_report_the_other_history() throws Exception {
        String history = grow();
        put("paid", 0, 1, 2);
        await().until(() -> status(0).getLogFormat() >= LogFormat.HISTORY_IDS);
        stop(0, 1, 2);
        Path state = root.resolve("state");
        RestoredStateInit.make(data(0).resolve("store"), state, StateLimits.defaults(), 1_000, "test", Set.of());
        wipe(0);
        new NewMemberDisk(data(0), "test", "n0").make(state, 0, 0, "backup", false);

        start(1, "0s");
        start(0, ENDLESS_WAIT);
        await().until(() -> status(0).getOtherHistoriesCount() == 1 && status(1).getOtherHistoriesCount() == 1);
        put("after the restore", 0);

        assertThat(has(0, "paid")).isTrue();
        assertThat(status(0).getOtherHistories(0).getHistoryId()).isEqualTo(history);
        assertThat(status(0).getHistory().getGaps(0).getHistoryId()).isEqualTo(history);
    }

    @Test
    void a_client_that_follows_the_topology_is_told_of_a_new_member() throws Exception {
        start(0, "0s");
        try (RawClient client = connect(0)) {
            Topology topology = client.ask(Request.newBuilder()
                            .setRequestId(1)
                            .setHello(RawClient.hello().setFollowsTopology(true)))
                    .getWelcome()
                    .getTopology();
            add(1);
            while (topology.getMembersCount() < 2) {
                topology = client.receive().getTopology();
            }

            assertThat(topology.getMembersList())
                    .extracting(Member::getClientAddress)
                    .containsExactly(client(0), client(1));
            assertThat(topology.getHistoryId()).isEqualTo(status(0).getHistory().getId());
        }
    }

    @Test
    void a_secured_member_ignores_an_introduction_without_the_certificate_of_a_member() throws Exception {
        secured = true;
        start(0, "0s");
        Introduction forged = Introduction.newBuilder()
                .setSender("n1~a")
                .setAddressee("n0~b")
                .setHistoryId("other")
                .build();

        try (RawClient client = new RawClient(address(0), new CertificateDirectory(root).client())) {
            assertThat(client.ask(Request.newBuilder()
                                    .setRequestId(1)
                                    .setHello(RawClient.hello().setIntroduction(forged)))
                            .hasWelcome())
                    .isTrue();
        }

        assertThat(status(0).getOtherHistoriesList()).isEmpty();
    }

    /** Returns the id of the history. */
    private String grow() throws Exception {
        start(0, "0s");
        add(1);
        add(2);
        put("paid", 0, 1, 2);
        await().until(() -> has(0, "paid") && has(1, "paid") && has(2, "paid"));
        return status(0).getHistory().getId();
    }

    private void add(int i) throws Exception {
        start(i, "0s");
        Member.Builder member =
                Member.newBuilder().setId("n" + i).setRaftAddress(raft(i)).setClientAddress(client(i));
        awaitResponse(
                Request.newBuilder()
                        .setMembership(MembershipRequest.newBuilder().setAdd(member)),
                response -> response.getMembership().getDone(),
                0,
                1);
    }

    private void awaitMember(int i) {
        awaitResponse(
                Request.newBuilder().setIdentify(IdentifyRequest.getDefaultInstance()),
                response -> response.getIdentify().getPhase() == IdentifyResponse.Phase.MEMBER
                        && response.getIdentify().getMembersCount() == 3,
                i);
    }

    private void put(String key, int... members) {
        awaitResponse(RawClient.put(2, key, 1), Response::hasPut, members);
    }

    private boolean has(int i, String key) {
        Request.Builder get =
                Request.newBuilder().setRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
        return awaitResponse(get, Response::hasRange, i).getRange().getKvsCount() == 1;
    }

    private StatusResponse status(int i) {
        return awaitResponse(STATUS.clone(), Response::hasStatus, i).getStatus();
    }

    private Response awaitResponse(Request.Builder request, Predicate<Response> wanted, int... members) {
        int[] turn = {0};
        return await().ignoreExceptions()
                .until(
                        () -> {
                            try (RawClient client = connect(members[turn[0]++ % members.length])) {
                                return client.greeted().ask(request.setRequestId(2));
                            }
                        },
                        wanted);
    }

    private RawClient connect(int i) throws IOException {
        return secured
                ? new RawClient(address(i), LiveCertificates.ofClient(root.resolve("tls" + i)))
                : new RawClient(address(i));
    }

    private void start(int i, String founderWait, String... more) throws Exception {
        List<String> flags = new ArrayList<>(List.of(
                "--member.id=n" + i,
                "--cluster.id=test",
                "--cluster.founder-wait=" + founderWait,
                "--member.data-directory=" + data(i),
                "--http.listen=off",
                "--http.tls-listen=off"));
        flags.addAll(
                i == 0
                        ? List.of("--cluster.peers=n0=" + raft(0) + "/" + client(0))
                        : List.of(
                                "--cluster.bootstrap=false",
                                "--raft.listen=" + raft(i),
                                "--client.listen=" + client(i)));
        flags.addAll(List.of(more));
        Path files = root.resolve("tls" + i);
        if (secured) {
            flags.add("--security.certificates=" + files);
            if (Files.notExists(files)) {
                MEMBERS.member("n" + i, host(i), "localhost").writeOwn(files);
                TestCertificates.writeMembersCa(files, MEMBERS);
            }
        }
        servers[i] = KvServer.start(
                ServerConfig.parse(flags.toArray(String[]::new), Map.of()),
                ServerParts.STANDARD,
                (sentence, cause) -> faults.add(sentence + " " + cause));
    }

    private void stop(int... members) throws Exception {
        for (int i : members) {
            if (servers[i] != null) {
                servers[i].close();
                servers[i] = null;
            }
        }
    }

    private void wipe(int i) throws Exception {
        stop(i);
        DurableFiles.deleteTree(data(i));
    }

    private Path data(int i) {
        return root.resolve("n" + i);
    }

    private static String host(int i) {
        return "127.0.0." + (i + 2);
    }

    private InetSocketAddress address(int i) {
        return new InetSocketAddress(host(i), ports.get(2 * i + 1));
    }

    private String raft(int i) {
        return host(i) + ":" + ports.get(2 * i);
    }

    private String client(int i) {
        return host(i) + ":" + ports.get(2 * i + 1);
    }
}
