package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessMode;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.AccessStatusQuestion;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.RevokedCertificate;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.WouldBeDenied;
import io.ratiskv.protocol.WriteId;
import io.ratiskv.server.access.SomePermissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.server.transport.tls.ChannelTls;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a leader does with requests of users and members who have shown their certificates. */
class AccessGateTest {
    private static final WriteId ID =
            WriteId.newBuilder().setSessionId(7).setSequence(1).build();

    @TempDir
    Path root;

    private final NetLoops loops = new NetLoops(1);
    private final TestMember member = FrontEndStories.member(TestMember.longTimeouts());
    private CertificateDirectory files;
    private ChannelTls tls;
    private FrontEnd secured;

    @BeforeEach
    void open() throws IOException {
        files = new CertificateDirectory(root);
        tls = new ChannelTls(files.open("n1", false));
        secured = new FrontEnd(
                loops,
                TestMember.longTimeouts(),
                new PreGroupEndpoint(
                        "test",
                        new MemberId("n1", ""),
                        TestMember.longTimeouts(),
                        IdentifyResponse::getDefaultInstance),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                System::nanoTime,
                FrontEndObserver.NONE,
                tls);
        secured.serve(member.services);
        member.log.commitAtOnce();
    }

    @AfterEach
    void close() {
        secured.close();
        tls.close();
        member.close();
        loops.close();
    }

    private RawClient connected(TestCertificates certificate) throws IOException {
        return new RawClient(secured.address(), files.client(certificate)).greeted();
    }

    private RawClient user(String name) throws IOException {
        return connected(CertificateDirectory.USERS.user(name));
    }

    private static Request.Builder access(AccessRequest.Builder change) {
        return Request.newBuilder().setRequestId(2).setWriteId(ID).setAccess(change);
    }

    /** Else the cluster would not be new any more, and would stay without users. */
    @Test
    void writes_from_members_are_refused_as_unavailable_until_the_first_user_exists() throws IOException {
        member.access.beginning = true;
        try (RawClient other = connected(CertificateDirectory.MEMBERS.localMember("n2"))) {
            Error error = other.ask(RawClient.put(2, "a", 1)).getError();

            assertThat(error.getCode()).isEqualTo(ErrorCode.UNAVAILABLE);
            assertThat(error.getRetryAfterMs()).isPositive();
        }
    }

    @Test
    void a_forbidden_access_change_does_not_enter_the_log_before_access_control_is_in_use() throws IOException {
        try (RawClient ann = user("ann")) {
            Error error = ann.ask(access(AccessRequest.newBuilder().setRemoveUser("bob")))
                    .getError();

            assertThat(error.getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
            assertThat(member.log.proposals()).isEmpty();
        }
    }

    /** It may have been done before, when it was allowed: that is found out where it is applied. */
    @Test
    void a_forbidden_write_with_an_id_enters_the_log_without_its_body() throws IOException {
        member.access.permissions = SomePermissions.after("begin: true", "add_user { name: 'ann' }");
        try (RawClient ann = user("ann")) {
            ann.ask(RawClient.put(2, "a", 50_000).setWriteId(ID));
            Command proposed = member.log.proposal(0).batch().getCommands(0);

            assertThat(proposed.getWriteId()).isEqualTo(ID);
            assertThat(proposed.getDenied().getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
            assertThat(proposed.getSerializedSize()).isLessThan(1_000);
        }
    }

    /** Otherwise such a client could fill the log of every member. */
    @Test
    void writes_of_unknown_users_do_not_enter_the_log() throws IOException {
        member.access.permissions = SomePermissions.after("begin: true");
        try (RawClient gone = user("gone")) {
            Error error = gone.ask(RawClient.put(2, "a", 1).setWriteId(ID)).getError();

            assertThat(error.getCode()).isEqualTo(ErrorCode.SESSION_NOT_FOUND);
            assertThat(member.log.proposals()).isEmpty();
        }
    }

    /** Members may share a certificate, and then the revocation could not be undone. */
    @Test
    void the_certificate_that_the_leader_uses_is_not_revoked() throws IOException {
        member.access.permissions = SomePermissions.after("begin: true");
        member.access.ownCertificate = new byte[32];
        RevokedCertificate own = RevokedCertificate.newBuilder()
                .setFingerprint(ByteString.copyFrom(new byte[32]))
                .setNotAfterMs(1)
                .build();
        try (RawClient admin = user("admin")) {
            admin.ask(access(AccessRequest.newBuilder().setRevokeCertificate(own)));

            Error denied = member.log.proposal(0).batch().getCommands(0).getDenied();
            assertThat(denied.getField()).isEqualTo("not-ready");
            assertThat(denied.getMessage()).contains("kvctl member move-leader");
        }
    }

    /** Members make salts of it that do not say who exists. */
    @Test
    void the_first_access_change_carries_a_login_secret() throws IOException {
        member.access.permissions = SomePermissions.after("begin: true");
        try (RawClient admin = user("admin")) {
            admin.ask(access(AccessRequest.newBuilder().setRemoveUser("bob")));

            assertThat(member.log
                            .proposal(0)
                            .batch()
                            .getCommands(0)
                            .getLoginSecret()
                            .size())
                    .isEqualTo(32);
        }
    }

    /** Everything is served until permissions are required, so that no client is cut off unexpectedly. */
    @Test
    void would_be_denials_are_listed_for_observers_until_permissions_are_required() throws IOException {
        permitted();
        try (RawClient ann = user("ann");
                RawClient admin = user("admin")) {
            ann.ask(RawClient.put(2, "orders/7", 1));
            ann.ask(RawClient.put(3, "orders/8", 1));

            assertThat(wouldBeDenied(admin))
                    .containsExactly(WouldBeDenied.newBuilder()
                            .setUser("ann")
                            .setVerb("write")
                            .setKey(ByteString.copyFromUtf8("orders/"))
                            .setRequests(2)
                            .build());
            assertThat(wouldBeDenied(ann)).isEmpty();

            member.access.permissions = SomePermissions.after("begin: true", "add_user { name: 'ann' }");
            assertThat(wouldBeDenied(admin)).isEmpty();
        }
    }

    /** A near cache opens one watch and asks for nothing else. */
    @Test
    void an_open_watch_is_listed_as_a_would_be_denial_after_the_counters_are_reset() throws IOException {
        try (RawClient ann = user("ann");
                RawClient admin = user("admin")) {
            ann.ask(Request.newBuilder()
                    .setRequestId(2)
                    .setWatch(WatchRequest.newBuilder().setKey(ByteString.copyFromUtf8("conf/x"))));
            permitted(); // What was counted is forgotten.

            assertThat(wouldBeDenied(admin))
                    .extracting(WouldBeDenied::getKey)
                    .containsExactly(ByteString.copyFromUtf8("conf/"));
        }
    }

    /** The first attempt may have been applied although its response was lost. */
    @Test
    void a_premature_request_to_require_permissions_enters_the_log_as_a_denial_with_its_write_id() throws IOException {
        permitted();
        try (RawClient ann = user("ann");
                RawClient admin = user("admin")) {
            ann.ask(RawClient.put(2, "orders/7", 1));
            admin.ask(access(AccessRequest.newBuilder().setMode(AccessMode.REQUIRED)));
            Command proposed = member.log.proposal(1).batch().getCommands(0);

            assertThat(proposed.getWriteId()).isEqualTo(ID);
            assertThat(proposed.getDenied().getCode()).isEqualTo(ErrorCode.ACCESS_REFUSED);
            assertThat(proposed.getDenied().getField()).isEqualTo("not-ready");
        }
    }

    /** Its client asks for nothing else, and would be cut off by surprise. */
    @Test
    void requiring_permissions_is_refused_while_an_open_watch_would_be_denied() throws IOException {
        try (RawClient ann = user("ann");
                RawClient admin = user("admin")) {
            ann.ask(Request.newBuilder()
                    .setRequestId(2)
                    .setWatch(WatchRequest.newBuilder().setKey(ByteString.copyFromUtf8("conf/x"))));
            permitted(); // What was counted is forgotten.
            admin.ask(access(AccessRequest.newBuilder().setMode(AccessMode.REQUIRED)));

            Command proposed = member.log.proposal(0).batch().getCommands(0);
            assertThat(proposed.getDenied().getField()).isEqualTo("not-ready");
            assertThat(proposed.getDenied().getMessage()).contains("ann").contains("conf/");
        }
    }

    private void permitted() {
        member.access.permissions =
                SomePermissions.after("begin: true", "add_user { name: 'ann' }", "mode: PERMISSIVE");
    }

    private static List<WouldBeDenied> wouldBeDenied(RawClient client) throws IOException {
        return client.ask(Request.newBuilder()
                        .setRequestId(9)
                        .setAccessQuery(
                                AccessQueryRequest.newBuilder().setStatus(AccessStatusQuestion.getDefaultInstance())))
                .getAccessQuery()
                .getStatus()
                .getWouldBeDeniedList();
    }
}
