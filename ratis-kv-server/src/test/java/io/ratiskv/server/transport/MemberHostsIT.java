package io.ratiskv.server.transport;

import static io.ratiskv.server.tls.CertificateDirectory.MEMBERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.IdentifyRequest;
import io.ratiskv.protocol.Member;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.server.KvServer;
import io.ratiskv.server.ServerParts;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A secured cluster in which every member has a host of its own. Only Linux has all of 127.0.0.0/8 by default. */
@EnabledOnOs(OS.LINUX)
class MemberHostsIT {
    private static final int FOUNDERS = 3;
    private static final int ADDED = 3;

    @TempDir
    Path root;

    private final List<Integer> ports = FreePorts.free(8);
    private final KvServer[] servers = new KvServer[FOUNDERS + 1];
    private final Request.Builder identify = Request.newBuilder().setIdentify(IdentifyRequest.getDefaultInstance());
    private final List<String> faults = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (KvServer server : servers) {
            if (server != null) {
                server.close();
            }
        }
    }

    private static String host(int i) {
        return "127.0.0." + (i + 2);
    }

    private String raft(int i) {
        return host(i) + ":" + ports.get(2 * i);
    }

    private String client(int i) {
        return host(i) + ":" + ports.get(2 * i + 1);
    }

    private void start(int i) throws Exception {
        start(i, List.of());
    }

    private void start(int i, List<String> moreFlags) throws Exception {
        Path files = root.resolve("tls" + i);
        MEMBERS.member("n" + i, host(i), "localhost").writeOwn(files);
        TestCertificates.writeMembersCa(files, MEMBERS);
        List<String> flags = new ArrayList<>(List.of(
                "--member.id=n" + i,
                "--cluster.id=test",
                "--member.data-directory=" + root.resolve("n" + i),
                "--http.listen=off",
                "--http.tls-listen=off",
                "--security.certificates=" + files));
        flags.addAll(moreFlags);
        if (i == ADDED) {
            flags.addAll(
                    List.of("--cluster.bootstrap=false", "--raft.listen=" + raft(i), "--client.listen=" + client(i)));
        } else {
            flags.add(IntStream.range(0, FOUNDERS)
                    .mapToObj(j -> "n" + j + "=" + raft(j) + "/" + client(j))
                    .collect(Collectors.joining(",", "--cluster.peers=", "")));
        }
        servers[i] = KvServer.start(
                ServerConfig.parse(flags.toArray(String[]::new), Map.of()),
                ServerParts.STANDARD,
                (sentence, cause) -> faults.add(sentence + " " + cause));
    }

    private Response ask(int i, LiveCertificates as, Request.Builder request) throws IOException {
        try (RawClient client = new RawClient(new InetSocketAddress(host(i), ports.get(2 * i + 1)), as)) {
            return client.greeted().ask(request.setRequestId(2));
        }
    }

    private void awaitAnswer(List<Integer> members, Request.Builder request, Predicate<Response> wanted)
            throws IOException {
        LiveCertificates operator = LiveCertificates.ofClient(root.resolve("tls0"));
        await().ignoreExceptions().until(() -> {
            for (int i : members) {
                if (wanted.test(ask(i, operator, request))) {
                    return true;
                }
            }
            return false;
        });
    }

    private void change(List<Integer> members, MembershipRequest.Builder change) throws IOException {
        awaitAnswer(
                members,
                Request.newBuilder().setMembership(change),
                answer -> answer.getMembership().getDone());
    }

    private void addLeaderWhileMember2IsDown() throws Exception {
        ExitUtils.disableSystemExit();
        for (int i = 0; i <= ADDED; i++) {
            start(i);
        }
        awaitAnswer(List.of(2), identify, answer -> answer.getIdentify().getAppliedIndex() > 0);
        servers[2].close();

        Member added = Member.newBuilder()
                .setId("n" + ADDED)
                .setRaftAddress(raft(ADDED))
                .setClientAddress(client(ADDED))
                .build();
        change(List.of(0, 1), MembershipRequest.newBuilder().setAdd(added));
        change(List.of(0, 1, ADDED), MembershipRequest.newBuilder().setMoveLeader(added.getId()));
    }

    /** The recovery in docs/operate/disaster-recovery.md: no member that it knows can vouch for the added one. */
    @Test
    void a_member_that_missed_the_change_elects_the_added_member_once_its_settings_name_that_host() throws Exception {
        addLeaderWhileMember2IsDown();
        change(List.of(0, 1, ADDED), MembershipRequest.newBuilder().setRemove("n1"));
        for (int i : List.of(1, 0, ADDED)) {
            servers[i].close();
        }
        start(ADDED);

        start(2, List.of("--security.member-names=" + host(0) + "," + host(2) + "," + host(ADDED)));

        awaitAnswer(
                List.of(2),
                identify,
                answer -> answer.getIdentify().getMembersList().stream()
                        .anyMatch(member -> member.getId().equals("n" + ADDED)));
        assertThat(faults).allMatch(fault -> fault.contains("was removed from its cluster"));
    }

    @Test
    void an_added_member_can_lead_a_member_that_missed_the_change_but_a_foreign_host_is_refused() throws Exception {
        addLeaderWhileMember2IsDown();
        start(2);

        awaitAnswer(List.of(2), identify, answer -> answer.getIdentify().getMembersCount() == FOUNDERS + 1);
        LiveCertificates elsewhere =
                new CertificateDirectory(root).client(MEMBERS.member("web", "127.0.0.99", "localhost"));
        for (int i : List.of(0, ADDED)) {
            assertThatThrownBy(() -> ask(i, elsewhere, identify)).isInstanceOf(IOException.class);
        }
        assertThat(faults).isEmpty();
    }
}
