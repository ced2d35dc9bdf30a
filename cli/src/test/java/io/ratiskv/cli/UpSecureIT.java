package io.ratiskv.cli;

import static io.ratiskv.cli.RealKvctl.withLongElectionTimeouts;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.PermissionDeniedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl up --secure} as it is shipped. */
final class UpSecureIT {
    @TempDir
    Path directory;

    private RealKvctl kvctl;

    @BeforeEach
    void find_ports() throws IOException {
        kvctl = new RealKvctl(directory);
    }

    @AfterEach
    void stop_members() throws IOException, InterruptedException {
        if (Files.exists(kvctl.cluster().resolve("cluster.properties"))) {
            kvctl.run("down", "--wipe").expect(0);
            assertThat(kvctl.cluster()).doesNotExist();
        }
    }

    @Test
    void one_command_creates_a_cluster_that_serves_only_kvctl_and_clients_with_a_certificate() throws Exception {
        String port = Integer.toString(kvctl.basePort());
        String note = kvctl.run(withLongElectionTimeouts(
                        "up",
                        "--secure",
                        "--base-port",
                        port,
                        "--set",
                        "http.console=read-only",
                        "--set",
                        "http.trusted-proxies=127.0.0.1"))
                .expect(0)
                .err();
        Path administrator = kvctl.cluster().resolve("certificates/users/admin");
        assertThat(note).contains(".certificates(Path.of(\"" + administrator + "\"))");

        assertDataIsPrivate("n1");

        kvctl.run("put", "greeting", "hello").expect(0);
        if (OS.LINUX.isCurrentOs()) {
            assertThat(nativeCryptography("n1")).isEmpty();
        }
        await("figures of all members")
                .untilAsserted(() -> assertThat(
                                kvctl.here("top", "--once", "-o", "json").out())
                        .containsPattern("\"free\":[1-9][0-9]+"));
        assertThat(kvctl.here("doctor", "-o", "json").out())
                .contains("\"members\":3")
                .doesNotContain("\"severity\":\"critical\"")
                .doesNotContain("serves no metrics");
        try (KvClient db = client().certificates(administrator).build()) {
            assertThat(db.get("greeting").orElseThrow().valueText()).isEqualTo("hello");
        }
        assertRefused(client());
        assertRefused(client().trust(administrator.resolve("ca.crt")));
        assertWrongPortsAreNamed(administrator);

        String secret = Files.writeString(directory.resolve("report.secret"), "canary password\n")
                .toString();
        kvctl.here("role", "grant", "reader", "read", "greeting").expect(0);
        kvctl.here("user", "add", "report", "--role", "reader", "--password-file", secret)
                .expect(0);
        assertThat(kvctl.here("--user", "report", "--user-password-file", secret, "get", "greeting")
                        .expect(0)
                        .out())
                .isEqualTo("hello\n");
        assertThat(kvctl.here("--user", "report", "--user-password-file", secret, "put", "greeting", "bye")
                        .expect(5)
                        .err())
                .contains("no role of user report grants write");

        assertConsoleIsFor("report", "canary password", administrator.resolve("ca.crt"));
        assertConsoleTakesCertificates(administrator);

        assertThat(kvctl.here("--user", "report", "--user-password-file", "/dev/null", "get", "greeting")
                        .expect(2)
                        .err())
                .contains("must contain only the password, on one line");
        assertNowhere("canary password");
        assertNowhere(Files.readAllLines(administrator.resolve("tls.key")).get(1));

        // A member that is started again needs no option for that.
        kvctl.run("kill", "n2").expect(0);
        // Simulates a cluster that was created without security.
        Files.setPosixFilePermissions(data("n2"), PosixFilePermissions.fromString("rwxr-xr-x"));
        kvctl.run("up").expect(0);
        assertDataIsPrivate("n2");
        assertThat(kvctl.here("get", "greeting").expect(0).out()).isEqualTo("hello\n");
        assertLeadsWithoutNativeCryptography("n2");

        assertTrialRestoreWorks(secret);
    }

    /** The commands of the manual, with a backup in which the user admin has no rights. */
    private void assertTrialRestoreWorks(String passwordFile) throws IOException, InterruptedException {
        kvctl.here("role", "grant", "operators", "admin").expect(0);
        kvctl.here("user", "add", "operator", "--role", "operators").expect(0);
        String member = kvctl.cluster().resolve("certificates/members/n1").toString();
        kvctl.here("--certificates", member, "user", "disable", "admin").expect(0);
        String backup = directory.resolve("secured.backup").toString();
        kvctl.here("--certificates", member, "snapshot", "save", backup).expect(0);
        kvctl.here("--certificates", member, "user", "disable", "report").expect(0);
        awaitAudited("\"request\":\"disable_user\",\"target\":\"report\"");
        List<String> report = new ArrayList<>(List.of("restore", "report"));
        for (String name : List.of("n1", "n2", "n3")) {
            Path audit = data(name).resolve("audit");
            if (Files.exists(audit.resolve("audit.jsonl"))) {
                report.add("--audit=" + Files.move(audit, directory.resolve("audit-" + name)));
            }
        }
        kvctl.run("down", "--wipe").expect(0);

        String port = Integer.toString(kvctl.basePort());
        assertThat(kvctl.here("snapshot", "restore", backup, "--nodes", "1", "--base-port", port)
                        .expect(0)
                        .err())
                .contains("secured cluster");
        kvctl.run("up").expect(0);

        assertThat(kvctl.here("get", "greeting").expect(0).out()).isEqualTo("hello\n");
        assertRefused(client().endpoints("127.0.0.1:" + port));
        assertThat(kvctl.here("--user", "report", "--user-password-file", passwordFile, "get", "greeting")
                        .expect(0)
                        .out())
                .isEqualTo("hello\n");

        assertThat(kvctl.here(report.toArray(String[]::new)).expect(0).out())
                .contains("-> kvctl user disable report", "report (password)", "No messages are delivered")
                .doesNotContain("could not be examined");
        assertThat(kvctl.here("--user", "report", "--user-password-file", passwordFile, "restore", "report")
                        .expect(0)
                        .out())
                .contains(
                        "access (unchecked): the users and certificates could not be examined",
                        "sagas (unchecked): the sagas of the default namespace could not be examined");
        assertThat(kvctl.here("doctor").out()).containsPattern("warning +cluster +no messages are delivered");
    }

    private void assertLeadsWithoutNativeCryptography(String member) throws IOException {
        await().untilAsserted(() -> kvctl.here("member", "move-leader", member).expect(0));
        kvctl.here("put", "written-by", member).expect(0);
        if (OS.LINUX.isCurrentOs()) {
            assertThat(nativeCryptography(member)).isEmpty();
        }
    }

    /** The native cryptographic libraries that a member's process has mapped. */
    private List<String> nativeCryptography(String member) throws IOException {
        String pid = Files.readString(kvctl.cluster().resolve(member).resolve("pid"))
                .strip()
                .split("\\s", 2)[0];
        return Files.readAllLines(Path.of("/proc", pid, "maps")).stream()
                .filter(line -> line.matches("(?i).*/lib[^/]*(tcnative|crypto|ssl)[^/]*\\.so.*"))
                .map(line -> line.substring(line.lastIndexOf('/') + 1))
                .distinct()
                .toList();
    }

    private void assertDataIsPrivate(String member) throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data(member))))
                .isEqualTo("rwx------");
    }

    private Path data(String member) {
        return kvctl.cluster().resolve(member).resolve("data");
    }

    private void assertWrongPortsAreNamed(Path administrator) {
        awaitError(100, "this is not its port for clients");
        awaitError(300, "this is not its port for clients");
        awaitError(100, "or this port is not for clients", "--certificates", administrator.toString());
        awaitError(300, "it is not a member's port for clients", "--certificates", administrator.toString());
    }

    /** A call may last until its deadline, and can name the mistake only if the port has responded by then. */
    private void awaitError(int offset, String error, String... options) {
        await().untilAsserted(() -> assertThat(at(offset, options)).contains(error));
    }

    /** Returns the error of a get at a client port plus an offset. */
    private String at(int offset, String... options) throws IOException {
        String endpoint = "127.0.0.1:" + (kvctl.basePort() + offset);
        return kvctl.here(Stream.concat(
                                Stream.of("get", "greeting", "--endpoints", endpoint, "--timeout", "3s"),
                                Stream.of(options))
                        .toArray(String[]::new))
                .err();
    }

    private void assertConsoleIsFor(String user, String password, Path authorities) throws Exception {
        assertThat(Browser.of("http://127.0.0.1:" + (kvctl.basePort() + 200))
                        .get("session")
                        .statusCode())
                .isEqualTo(403);
        Browser browser = Browser.of("https://127.0.0.1:" + (kvctl.basePort() + 300), authorities)
                .behindProxy("192.0.2.1");
        assertThat(browser.get("keys").statusCode()).isEqualTo(401);
        String login = "{'user':'" + user + "','password':'" + password + "'}";
        assertThat(browser.behindProxy("192.0.2.2")
                        .post("login", login.replace(password, "guessed"))
                        .statusCode())
                .isEqualTo(401);
        await().untilAsserted(() ->
                assertThat(browser.post("login", login).statusCode()).isEqualTo(200));
        assertThat(browser.get("key?key=greeting").body()).contains("\"text\":\"hello\"");
        assertThat(browser.get("keys").statusCode()).isEqualTo(403);
        assertThat(browser.get("access").body()).contains("\"self\":\"report\"", "\"users\":null");
        assertThat(browser.post("key/delete", "{'key':{'text':'greeting'},'revision':1}")
                        .body())
                .contains("read-only");
        awaitAudited("\"user\":\"report\",\"via\":\"n1\",\"address\":\"192.0.2.1\",\"request\":\"login\"");
        awaitAudited("\"address\":\"192.0.2.2\",\"request\":\"login\",\"outcome\":\"unauthenticated\"");
    }

    /** In the audit log of any member: the console's clients connect to all of them. */
    private void awaitAudited(String text) {
        await(text + " in an audit log")
                .until(() -> Stream.of("n1", "n2", "n3")
                        .map(member -> data(member).resolve("audit"))
                        .flatMap(audit -> Stream.of(audit.resolve("audit.jsonl"), audit.resolve("refused.jsonl")))
                        .anyMatch(file -> contains(file, text)));
    }

    private void assertConsoleTakesCertificates(Path administrator) throws Exception {
        String https = "https://127.0.0.1:" + (kvctl.basePort() + 300);
        Browser browser = Browser.of(https, administrator);
        assertThat(browser.get("session").body()).contains("\"certificate\":\"admin\"");
        assertThat(browser.get("keys").statusCode()).isEqualTo(401);
        assertThat(browser.post("login", "{'certificate':'report'}").statusCode())
                .isEqualTo(401);
        assertThat(browser.post("login", "{'certificate':'admin'}").body()).contains("\"user\":\"admin\"");
        assertThat(browser.get("keys").body()).contains("greeting");
        assertThat(browser.get("access").body()).contains("\"self\":\"admin\"", "\"name\":\"report\"");

        Path certificates = kvctl.cluster().resolve("certificates");
        kvctl.here("cert", "issue", "user", "stranger", "--directory", certificates.toString())
                .expect(0);
        assertThat(Browser.of(https, certificates.resolve("users/stranger"))
                        .post("login", "{'certificate':'stranger'}")
                        .body())
                .contains("stranger is no user of this cluster");
        RealKvctl.Run doctor = kvctl.here(
                "doctor",
                "--certificates",
                certificates.resolve("users/stranger").toString());
        assertThat(doctor.out()).contains("stranger is no user of this cluster").doesNotContain("no member responds");
    }

    /** The secret appears only in its own file: not in logs, audit logs, responses, command lines or stored data. */
    private void assertNowhere(String secret) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile)
                            .filter(file -> !file.endsWith("report.secret") && !file.endsWith("tls.key"))
                            .filter(file -> contains(file, secret)))
                    .isEmpty();
        }
        try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
            assertThat(processes
                            .filter(process -> process.getFileName().toString().matches("[0-9]+"))
                            .filter(process -> contains(process.resolve("cmdline"), secret)
                                    || contains(process.resolve("environ"), secret)))
                    .isEmpty();
        }
        assertThat(kvctl.here("top", "--once", "-o", "json").out()).doesNotContain(secret);
    }

    private static boolean contains(Path file, String secret) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).contains(secret);
        } catch (IOException goneOrNotOurs) {
            return false;
        }
    }

    private KvClientBuilder client() {
        return KvClient.builder()
                .endpoints("127.0.0.1:" + kvctl.basePort(), "127.0.0.1:" + (kvctl.basePort() + 1))
                .deadline(TIMEOUT);
    }

    private static void assertRefused(KvClientBuilder unauthorized) {
        try (KvClient db = unauthorized.build()) {
            assertThatThrownBy(() -> db.get("greeting")).isInstanceOf(PermissionDeniedException.class);
            assertThatThrownBy(() -> db.put("greeting", "bye")).isInstanceOf(PermissionDeniedException.class);
        }
    }
}
