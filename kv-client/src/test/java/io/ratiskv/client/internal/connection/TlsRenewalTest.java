package io.ratiskv.client.internal.connection;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Range;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.connection.threads.NioThread;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client whose certificate is replaced while it runs. */
class TlsRenewalTest {
    private static final TestCertificates MEMBERS = TestCertificates.authority("members");
    private static final TestCertificates USERS = TestCertificates.authority("users");

    @Test
    void connections_that_are_made_after_the_files_were_replaced_show_the_new_certificate(@TempDir Path directory)
            throws IOException {
        Path own = Files.createDirectory(directory.resolve("client"));
        TestCertificates.writeMembersCa(own, MEMBERS);
        USERS.user("old").writeOwn(own);
        Path theirs = Files.createDirectory(directory.resolve("member"));
        TestCertificates.writeMembersCa(theirs, MEMBERS);
        TestCertificates.writeUsersCa(theirs, USERS);
        MEMBERS.localMember("n1").writeOwn(theirs);
        LiveCertificates certificates = LiveCertificates.ofMember(theirs, anybody -> true);
        try (FakeMember member =
                FakeMember.start(new FakeStore(), certificates.context(LiveCertificates.Callers.ANYBODY), 0)) {
            ConnectedCluster cluster = cluster(member.address(), own);
            try {
                read(cluster);
                USERS.user("new").writeOwn(own);
                member.breakConnections();
                read(cluster);
                assertThat(member.callers()).containsExactly("old", "new");
            } finally {
                cluster.close(Duration.ZERO);
            }
        }
    }

    private static void read(Cluster cluster) {
        CallOptions options = new CallOptions(TIMEOUT, Consistency.LOCAL, 0, true, List.of(), () -> null);
        cluster.range(Range.all(), options).join();
    }

    private static ConnectedCluster cluster(String endpoint, Path certificates) {
        ClientSettings settings = new ClientSettings(
                List.of(endpoint),
                "test",
                Optional.empty(),
                Optional.empty(),
                TIMEOUT,
                Consistency.LOCAL,
                100,
                TIMEOUT,
                TIMEOUT,
                Duration.ZERO,
                1 << 20,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(certificates),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return new ConnectedCluster(settings, InetAddress::getAllByName, Duration.ofHours(1), NioThread::new);
    }
}
