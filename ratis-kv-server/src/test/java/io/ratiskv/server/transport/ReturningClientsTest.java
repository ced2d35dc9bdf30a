package io.ratiskv.server.transport;

import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.IdentifyRequest;
import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.server.transport.tls.ChannelTls;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More clients than a member can complete handshakes with before they time out. */
@Tag("soak")
class ReturningClientsTest {
    private static final int CLIENTS = Integer.getInteger("clients", 2_500);
    private static final Request WHO = Request.newBuilder()
            .setIdentify(IdentifyRequest.getDefaultInstance())
            .build();

    @Test
    void all_concurrent_clients_are_served(@TempDir Path root) throws IOException {
        CertificateDirectory files = new CertificateDirectory(root);
        Path user = root.resolve("ann");
        CertificateDirectory.USERS.user("ann").writeOwn(user);
        TestCertificates.writeMembersCa(user, CertificateDirectory.MEMBERS);
        FrontEndLimits limits = FrontEndLimits.defaults();
        try (NetLoops loops = new NetLoops(2);
                ChannelTls tls = new ChannelTls(files.open("n1", false));
                FrontEnd member = new FrontEnd(
                        loops,
                        limits,
                        new PreGroupEndpoint(
                                "test", new MemberId("n1", ""), limits, IdentifyResponse::getDefaultInstance),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        System::nanoTime,
                        FrontEndObserver.NONE,
                        tls);
                ReturningClients clients = new ReturningClients(member.address(), user, CLIENTS, WHO)) {
            long begun = System.nanoTime();
            await().until(() -> clients.served() == CLIENTS);
            System.out.printf("%,d clients are served after %.1f s%n", CLIENTS, (System.nanoTime() - begun) / 1e9);
        }
    }
}
