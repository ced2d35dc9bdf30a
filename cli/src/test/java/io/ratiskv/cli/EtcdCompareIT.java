package io.ratiskv.cli;

import static io.ratiskv.cli.TestConsole.TIMEOUT_TEXT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kvctl etcd compare} with a real etcd that requires a client certificate and a password. */
final class EtcdCompareIT {
    private static final String MEMBER = "certificates/members/etcd/";
    private static final String USER = "certificates/users/reader/";
    private static final String TRUST = " --etcd-cacert " + USER + "ca.crt";
    private static final String IDENTITY = " --etcd-cert " + USER + "tls.crt --etcd-key " + USER + "tls.key";
    private static final String LOGIN = " --etcd-user root --etcd-password-file ";

    @TempDir
    Path directory;

    private final MemoryKv cluster = new MemoryKv();
    private String url;

    @Test
    void only_a_complete_comparison_with_valid_credentials_succeeds() throws Exception {
        try {
            finish(start("etcd --version"));
        } catch (IOException notInstalled) {
            RequiredTools.missing("needs etcd: " + notInstalled.getMessage());
        }
        kvctl("cert init").expect(0);
        kvctl("cert issue member etcd --host 127.0.0.1").expect(0);
        kvctl("cert issue user reader").expect(0);
        Files.writeString(directory.resolve("right"), "secret");
        Files.writeString(directory.resolve("wrong"), "guess");
        // etcd's JSON API connects to etcd with the server's certificate.
        Files.writeString(
                directory.resolve("trusted.crt"),
                Files.readString(directory.resolve(MEMBER + "ca.crt"))
                        + Files.readString(directory.resolve(MEMBER + "clients-ca.crt")));
        int port = FreePorts.consecutive(2);
        url = "https://127.0.0.1:" + port;
        Process etcd = start("etcd --listen-client-urls " + url + " --advertise-client-urls " + url
                + " --listen-peer-urls http://127.0.0.1:" + (port + 1) + " --bcrypt-cost 4 --cert-file " + MEMBER
                + "tls.crt --key-file " + MEMBER + "tls.key --trusted-ca-file trusted.crt");
        try {
            await().until(() -> finish(etcdctl("get any")).exitValue() == 0);
            for (int i = 0; i < 10; i++) {
                succeeds("put key/" + i + " value");
                cluster.put("key/" + i, "value");
            }
            String lease = succeeds("lease grant 3600").split(" ", -1)[1];
            succeeds("put leased value --lease " + lease);
            cluster.put("leased", "value");
            succeeds("user add root:secret");
            succeeds("user grant-role root root");
            succeeds("auth enable");

            String compare = "etcd compare " + url;
            String valid = compare + TRUST + IDENTITY + LOGIN + "right";
            assertThat(kvctl(valid + " --prefix key/").expect(0).err()).contains("differ: 0; equal: 10");
            assertThat(kvctl(valid).expect(1).out().lines()).containsExactly("leased\thas a lease only in etcd");

            assertThat(kvctl(compare + TRUST + IDENTITY + LOGIN + "wrong")
                            .expect(5)
                            .err())
                    .contains("authentication failed");
            assertThat(kvctl(compare + TRUST + IDENTITY).expect(5).err()).contains("--etcd-user");
            assertThat(kvctl(compare + IDENTITY + LOGIN + "right").expect(5).err())
                    .contains("--etcd-cacert");
            assertThat(kvctl(compare + TRUST + LOGIN + "right").exitCode()).isGreaterThan(1);
        } finally {
            finish(etcd.destroyForcibly());
        }
    }

    private String succeeds(String arguments) throws IOException, InterruptedException {
        int exitCode = finish(etcdctl(arguments)).exitValue();
        String output = Files.readString(directory.resolve("etcdctl.log"));
        assertThat(exitCode).as(output).isZero();
        return output;
    }

    private Process etcdctl(String arguments) throws IOException {
        return start("etcdctl --dial-timeout 1m --command-timeout 1m --endpoints " + url + " --cacert " + USER
                + "ca.crt --cert " + USER + "tls.crt --key " + USER + "tls.key " + arguments);
    }

    private Process start(String line) throws IOException {
        String[] words = line.split(" ", -1);
        return new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(words[0] + ".log").toFile())
                .start();
    }

    private static Process finish(Process process) throws InterruptedException {
        try {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            return process;
        } finally {
            process.destroyForcibly();
        }
    }

    private RealKvctl.Run kvctl(String line) {
        Map<String, String> environment = Map.of(
                "KVCTL_ENDPOINTS", "127.0.0.1:7101", "KVCTL_TIMEOUT", TIMEOUT_TEXT, "HOME", directory.toString());
        return TestConsole.run(directory, environment, "", access -> cluster, line.split(" ", -1));
    }
}
