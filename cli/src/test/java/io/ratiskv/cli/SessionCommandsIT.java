package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Delete;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.SessionInfo;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists and closes sessions on a secured member, whose user shop has no cluster-wide permission. */
final class SessionCommandsIT {
    @TempDir
    static Path directory;

    private static RealKvctl kvctl;
    private static EmbeddedMember member;

    @BeforeAll
    static void start_a_secured_member() throws Exception {
        kvctl = new RealKvctl(directory);
        member = kvctl.embedSecured("sessions");
        run("cert issue user shop --directory cluster/certificates");
        run("role grant shop read-write shop/ --prefix");
        run("user add shop --role shop");
    }

    @AfterAll
    static void stop_it() throws Exception {
        member.close();
    }

    @Test
    void an_operator_finds_and_closes_the_largest_session_and_its_client_continues() throws IOException {
        try (KvClient shop = client("shop", "hoarder");
                KvClient admin = client("admin", "operator")) {
            admin.put("small", "1");
            Lease lease = shop.leases().grant(Duration.ofHours(1));
            shop.put("shop/large", new byte[500_000]);
            shop.delete(Delete.key("shop/large").returningPrevious());
            SessionInfo largest = admin.admin().sessions(1).get(0);
            assertThat(largest.responseBytes()).isBetween(500_000L, 501_000L);

            assertThat(run("session list").lines().limit(2))
                    .satisfiesExactly(
                            head -> assertThat(head).matches("SESSION +IDENTITY +USER +RESPONSES +BYTES +IDLE"),
                            row -> assertThat(row).matches(" *" + largest.id() + " +hoarder +shop +1 +48\\d.*"));
            assertThat(run("session list --limit 1 -o json"))
                    .containsOnlyOnce("\"identity\"")
                    .contains("hoarder", Long.toString(largest.responseBytes()));
            assertThat(run("session close " + largest.id())).contains("closed session " + largest.id());

            assertThat(admin.admin().sessions(1_000)).noneMatch(one -> one.id() == largest.id());
            kvctl.here("session", "close", Long.toString(largest.id())).expect(1);
            assertThat(shop.add("shop/count", 1).value()).isEqualTo(1);
            assertThat(shop.leases().timeToLive(lease.id(), false).id()).isEqualTo(lease.id());
            await().untilAsserted(() -> assertThat(audited("close_session"))
                    .singleElement()
                    .asString()
                    .contains("\"user\":\"admin\"", Long.toString(largest.id())));
        }
    }

    @Test
    void a_user_who_is_no_administrator_lists_no_sessions_and_closes_none_of_another_user() {
        try (KvClient shop = client("shop", "curious");
                KvClient admin = client("admin", "other")) {
            admin.put("other", "1");
            long id = session(admin, "other").id();

            assertThatThrownBy(() -> shop.admin().sessions(10)).isInstanceOf(PermissionDeniedException.class);
            assertThat(shop.admin().closeSession(id)).isFalse();
            assertThat(session(admin, "other").id()).isEqualTo(id);
        }
    }

    @Test
    void wrong_arguments_change_nothing() throws IOException {
        assertThat(kvctl.here("session", "list", "--limit", "0").expect(2).err())
                .contains("1 to 1000");
        kvctl.here("session", "close", "0").expect(1);
        kvctl.here("session", "close", Long.toString(Long.MAX_VALUE)).expect(1);
    }

    private static SessionInfo session(KvClient admin, String identity) {
        return admin.admin().sessions(1_000).stream()
                .filter(one -> one.identity().equals(identity))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> audited(String request) throws IOException {
        Path log = member.dataDirectory().resolve("audit/audit.jsonl");
        if (Files.notExists(log)) {
            return List.of(); // The member's audit thread has not written its first line yet.
        }
        return Files.readAllLines(log).stream()
                .filter(line -> line.contains(request))
                .toList();
    }

    private static KvClient client(String user, String identity) {
        return KvClient.builder()
                .endpoints(member.endpoint())
                .certificates(kvctl.cluster().resolve("certificates/users/" + user))
                .identity(identity)
                .deadline(TIMEOUT)
                .build();
    }

    private static String run(String command) throws IOException {
        return kvctl.here(command.split(" ")).expect(0).out();
    }
}
