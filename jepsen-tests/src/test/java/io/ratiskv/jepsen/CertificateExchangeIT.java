package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.wire.Identity;
import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces all certificates of three secured members and their clients while the clients write continuously. */
@Tag("soak")
class CertificateExchangeIT {
    private static final int ROUNDS = 2;
    private static final int WRITERS = 8;

    private volatile String password = "password";

    @TempDir
    Path scratch;

    private final Queue<String> failed = new ConcurrentLinkedQueue<>();
    private final AtomicInteger written = new AtomicInteger();
    private final AtomicBoolean over = new AtomicBoolean();

    private LocalCluster cluster;
    private Path files;

    @Test
    void authorities_certificates_and_a_password_are_exchanged_without_a_failed_request() throws Exception {
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS + 1);
        try (LocalCluster started = LocalCluster.start(
                        ClusterSpec.named("certificates").longElectionTimeouts().secured());
                KvClient client = Identity.of(KvClient.builder())
                        .endpoints(started.endpoints().split(","))
                        .build()) {
            cluster = started;
            files = started.directory().resolve("certificates");
            Member leader = started.awaitLeader(TIMEOUT);
            for (int i = 0; i < WRITERS; i++) {
                String key = "key-" + i;
                writers.execute(() -> write(client, key));
            }
            client.accessControl()
                    .grant(
                            "report",
                            List.of(
                                    Grant.of(Grant.Verb.READ, KeyRange.key("report")),
                                    Grant.of(Grant.Verb.WRITE, KeyRange.key("report"))));
            client.accessControl().addUser("report", List.of("report"), password);
            KvClient report = KvClient.builder()
                    .endpoints(started.endpoints().split(","))
                    .trust(Identity.userIn(files).resolve("ca.crt"))
                    .login("report", () -> password)
                    .deadline(TIMEOUT) // The slow hash of a password, on a machine that is busy.
                    .connectTimeout(LiveCertificates.LOOK_EVERY.multipliedBy(2))
                    .build();
            writers.execute(() -> {
                try (report) {
                    write(report, "report");
                }
            });
            for (int i = 0; i < ROUNDS; i++) {
                // Who is logged in stays so; new connections, which the exchange brings about, need the new one.
                client.accessControl().setPassword("report", "password " + i);
                password = "password " + i;
                exchange();
            }
            over.set(true);
            writers.shutdown();
            assertThat(writers.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(failed).isEmpty();
            Identity.use(files); // This process, too, has other certificates now.
            assertThat(started.leader()).contains(leader);
            System.out.println(written + " writes and as many reads, none failed");
        } finally {
            over.set(true);
            writers.shutdownNow();
        }
    }

    private void write(KvClient client, String key) {
        for (int i = 0; !over.get(); i++) {
            try {
                client.put(key, "value-" + i);
                String read = client.get(key).orElseThrow().value().toString();
                if (!read.equals("value-" + i)) {
                    failed.add(key + " has " + read + " after value-" + i);
                }
                written.incrementAndGet();
            } catch (RuntimeException e) {
                failed.add(e.toString());
            }
        }
    }

    private List<Path> members() {
        return cluster.members().stream()
                .map(member -> files.resolve(member.id()))
                .toList();
    }

    private List<Path> everybody() {
        return Stream.concat(members().stream(), Stream.of(Identity.userIn(files), Identity.memberIn(files)))
                .toList();
    }

    private void exchange() throws IOException {
        TestCertificates nextMembers = TestCertificates.authority("members");
        TestCertificates nextUsers = TestCertificates.authority("users");
        String trusted = Files.readString(members().get(0).resolve("ca.crt")) + nextMembers.certificatePem();
        Path oldFiles = Files.createTempDirectory(scratch, "old");
        for (String file : List.of("tls.crt", "tls.key")) {
            Files.copy(Identity.memberIn(files).resolve(file), oldFiles.resolve(file));
        }
        LiveCertificates old = trusting(oldFiles, trusted);
        Path nextFiles = Files.createTempDirectory(scratch, "next");
        nextMembers.member("next", "127.0.0.1").writeOwn(nextFiles);
        LiveCertificates next = trusting(nextFiles, trusted);

        for (Path directory : everybody()) {
            add(directory.resolve("ca.crt"), nextMembers);
            add(directory.resolve("clients-ca.crt"), nextUsers);
        }
        await("the next authorities").until(() -> acceptedBy(next) == members().size());

        for (Path directory : members()) {
            nextMembers.member(directory.getFileName().toString(), "127.0.0.1").writeOwn(directory);
        }
        nextMembers.member("jepsen", "127.0.0.1").writeOwn(Identity.memberIn(files));
        nextUsers.user("admin").writeOwn(Identity.userIn(files));
        await("the next certificates")
                .until(() -> showing(nextMembers, next) == members().size());
        // The client checks its certificates as often as members do, and has reconnected by then.
        await("the client")
                .pollDelay(LiveCertificates.LOOK_EVERY.multipliedBy(3))
                .until(() -> true);

        for (Path directory : everybody()) {
            TestCertificates.writeMembersCa(directory, nextMembers);
            TestCertificates.writeUsersCa(directory, nextUsers);
        }
        await("the end of the old ones").until(() -> acceptedBy(old) == 0);
    }

    private static void add(Path file, TestCertificates authority) throws IOException {
        Files.writeString(file, Files.readString(file) + authority.certificatePem());
    }

    private static LiveCertificates trusting(Path own, String authorities) throws IOException {
        Files.writeString(own.resolve("ca.crt"), authorities);
        return LiveCertificates.ofClient(own);
    }

    /** By how many members a caller with these certificates is let in. */
    private long acceptedBy(LiveCertificates caller) {
        return cluster.members().stream()
                .filter(member -> {
                    try (SSLSocket socket = connect(member, caller)) {
                        byte[] hello = Request.newBuilder()
                                .setRequestId(1)
                                .setHello(Hello.newBuilder()
                                        .setVersionMin(Protocol.VERSION_MIN)
                                        .setVersionMax(Protocol.VERSION_MAX))
                                .build()
                                .toByteArray();
                        new DataOutputStream(socket.getOutputStream()).writeInt(hello.length);
                        socket.getOutputStream().write(hello);
                        return socket.getInputStream().read() >= 0;
                    } catch (IOException refused) {
                        return false;
                    }
                })
                .count();
    }

    /** How many members show a certificate that this authority has signed. */
    private long showing(TestCertificates authority, LiveCertificates caller) {
        return cluster.members().stream()
                .filter(member -> {
                    try (SSLSocket socket = connect(member, caller)) {
                        socket.getSession()
                                .getPeerCertificates()[0]
                                .verify(authority.certificate().getPublicKey());
                        return true;
                    } catch (IOException | GeneralSecurityException another) {
                        return false;
                    }
                })
                .count();
    }

    private static SSLSocket connect(Member member, LiveCertificates caller) throws IOException {
        SSLSocket socket = (SSLSocket) caller.context(Callers.MEMBERS)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), member.clientPort());
        socket.startHandshake();
        return socket;
    }
}
