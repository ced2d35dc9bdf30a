package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.SessionInfo;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients free their stored responses at a secured member. User reader may only read one key. */
final class StoredResponsesIT {
    private static final int LARGE = 500_000;

    @TempDir
    static Path directory;

    private static RealKvctl kvctl;
    private static EmbeddedMember member;
    private static KvClient admin;

    @BeforeAll
    static void start_a_secured_member() throws Exception {
        kvctl = new RealKvctl(directory);
        member = kvctl.embedSecured("responses");
        for (String command : List.of(
                "cert issue user reader --directory cluster/certificates",
                "role grant reader read large",
                "user add reader --role reader",
                "quota set user reader --rate 1")) {
            kvctl.here(command.split(" ")).expect(0);
        }
        admin = client("admin", "operator");
        admin.put("large", new byte[LARGE]);
    }

    @AfterAll
    static void stop_it() throws Exception {
        admin.close();
        member.close();
    }

    @Test
    void an_idle_client_frees_its_response_without_a_permission_to_write_and_without_a_revision() {
        try (KvClient reader = client("reader", "idle")) {
            long revision = reader.txn(Txn.of(Range.key("large"))).revision();

            await().until(() -> storedBytes("idle") < 1_000);

            assertThat(admin.range(Range.key("none")).revision()).isEqualTo(revision);
        }
        try (KvClient successor = client("reader", "idle")) {
            assertThat(successor.unresolved()).isEmpty();
        }
    }

    @Test
    void concurrent_writes_whose_responses_exceed_the_session_tenfold_are_all_applied_once() {
        try (KvClient db = client("admin", "busy")) {
            List<CompletableFuture<TxnResult>> writes = IntStream.range(0, 80)
                    .mapToObj(i -> db.async().txn(Txn.of(Put.of("busy/" + i, "v"), Range.key("large"))))
                    .toList();
            db.put("busy/unrelated", "v");

            writes.forEach(write -> assertThat(write.join().get(1)).isPresent());
            assertThat(db.range(Range.prefix("busy/")).entries()).hasSize(81).allMatch(entry -> entry.version() == 1);
        }
    }

    private static long storedBytes(String identity) {
        return admin.admin().sessions(1_000).stream()
                .filter(session -> session.identity().equals(identity))
                .mapToLong(SessionInfo::responseBytes)
                .sum();
    }

    private static KvClient client(String user, String identity) {
        return KvClient.builder()
                .endpoints(member.endpoint())
                .certificates(kvctl.cluster().resolve("certificates/users/" + user))
                .identity(identity)
                .deadline(TIMEOUT)
                .build();
    }
}
