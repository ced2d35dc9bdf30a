package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.testing.EmbeddedCluster;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.server.tls.CertificateDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members that start with certificates: the first user, and the effect of a revocation on each of them. */
class AccessServerIT {
    private static final int MEMBERS = 3;

    @TempDir
    Path root;

    private final List<RawClient> clients = new ArrayList<>();
    private CertificateDirectory files;
    private EmbeddedCluster cluster;
    private long requests = 1;

    @BeforeEach
    void start_three_members() throws Exception {
        files = new CertificateDirectory(root.resolve("files"));
        // No progress notification may precede the end of a watch.
        cluster = EmbeddedCluster.numberedFrom(0, root, MEMBERS, RawClient.LONG_DEADLINE, "--watch.progress=1h");
        for (EmbeddedMember member : cluster.members()) {
            member.start("--security.certificates=" + files.member(member.id()));
        }
    }

    @AfterEach
    void stop_them() throws Exception {
        for (RawClient client : clients) {
            client.close();
        }
        cluster.close();
    }

    @Test
    void every_member_enforces_role_grants_role_removal_and_the_disabling_of_a_user() throws Exception {
        List<RawClient> admin = connected("admin");
        int leader = leader(admin);
        await("the first user")
                .until(() -> answer(admin.get(leader), "put { key: 'b' }").hasPut());
        permitAndRequire(admin.get(leader), leader);
        assertThat(answer(admin.get(leader), "access { add_user { name: 'ann' } }")
                        .hasAccess())
                .isTrue();
        List<RawClient> ann = connected("ann");
        Error denied = answer(ann.get(leader), "put { key: 'a' }").getError();
        assertThat(denied.getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);

        answer(
                admin.get(leader),
                "access { grant { role: 'a' grants { verb: READ key: 'a' } grants { verb: WRITE key: 'a' } } }");
        answer(admin.get(leader), "access { add_roles { user: 'ann' roles: 'a' } }");
        assertThat(answer(ann.get(leader), "put { key: 'a' }").hasPut()).isTrue();
        for (RawClient member : ann) {
            assertThat(answer(member, "range { key: 'a' }").getRange().getKvsCount())
                    .isOne();
        }
        List<RawClient> watching = connected("ann");
        for (RawClient member : watching) {
            assertThat(answer(member, "watch { key: 'a' }").hasWatch()).isTrue();
        }

        answer(admin.get(leader), "access { remove_roles { user: 'ann' roles: 'a' } }");
        answer(admin.get(leader), "put { key: 'a' value: 'secret' }");
        for (int i = 0; i < MEMBERS; i++) {
            assertThat(answer(ann.get(i), "range { key: 'a' }").getError().getCode())
                    .isEqualTo(ErrorCode.PERMISSION_DENIED);
            assertThat(watching.get(i).receive().getError().getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        }

        answer(admin.get(leader), "access { disable_user: 'ann' }");
        for (RawClient member : ann) {
            assertThat(member.isClosedByServer()).isTrue();
        }
        assertThat(answer(admin.get(leader), "access { disable_user: 'admin' }")
                        .getError()
                        .getField())
                .isEqualTo("last-admin");

        cluster.member(0).stop();
        assertThatThrownBy(() -> cluster.member(0).start())
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("security.certificates");
    }

    /** Permissions cannot be required accidentally while that would cut off a client. */
    private void permitAndRequire(RawClient admin, int leader) throws IOException {
        assertThat(answer(admin, "access { mode: PERMISSIVE }").hasAccess()).isTrue();
        assertThat(answer(connected("bob").get(leader), "put { key: 'orders/7' }")
                        .hasPut())
                .isTrue();
        Error refused = answer(admin, "access { mode: REQUIRED }").getError();
        assertThat(refused.getField()).isEqualTo("not-ready");
        assertThat(refused.getMessage()).contains("1 requests of user bob would have been denied: login");
        assertThat(answer(admin, "access { mode: REQUIRED force: true }").hasAccess())
                .isTrue();
    }

    /** A connection to each member. */
    private List<RawClient> connected(String user) throws IOException {
        List<RawClient> connected = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            InetSocketAddress member = new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), cluster.member(i).clientPort());
            connected.add(await("a connection")
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(
                            () -> new RawClient(member, files.client(CertificateDirectory.USERS.user(user))).greeted(),
                            client -> true));
        }
        clients.addAll(connected);
        return connected;
    }

    private int leader(List<RawClient> members) {
        int[] leader = {-1};
        await("a leader").until(() -> {
            for (int i = 0; i < MEMBERS; i++) {
                Request.Builder status = Request.newBuilder().setStatus(StatusRequest.getDefaultInstance());
                if (ask(members.get(i), status).getStatus().getRole() == StatusResponse.Role.LEADER) {
                    leader[0] = i;
                }
            }
            return leader[0] >= 0;
        });
        return leader[0];
    }

    private Response answer(RawClient client, String request) throws IOException {
        try {
            return ask(client, TextFormat.parse(request, Request.class).toBuilder());
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(request, e);
        }
    }

    private Response ask(RawClient client, Request.Builder request) throws IOException {
        return client.askUntilAvailable(request.setRequestId(++requests));
    }
}
