package io.ratiskv.cli.command.tx;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.Kvctl;
import io.ratiskv.cli.TestConsole;
import io.ratiskv.cli.console.api.Api;
import io.ratiskv.cli.console.api.ClusterView;
import io.ratiskv.cli.console.api.Elections;
import io.ratiskv.cli.console.api.Query;
import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import io.ratiskv.transactions.saga.Sagas;
import io.ratiskv.transactions.saga.StepBody;
import io.ratiskv.transactions.saga.StepRefusedException;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl saga} with sagas of the real store. */
final class SagaCommandIT {

    @TempDir
    Path directory;

    private String endpoint = "";
    private EmbeddedMember member;

    @BeforeEach
    void start_member() throws Exception {
        member = EmbeddedMember.startAlone(directory.resolve("n1"));
        endpoint = member.endpoint();
    }

    @AfterEach
    void stop_member() throws Exception {
        member.close();
    }

    private KvClient client() {
        return KvClient.builder().endpoints(endpoint).deadline(TIMEOUT).build();
    }

    /** Standard output, standard error, and the exit code unless it is 0. */
    private String kvctl(String... words) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        int exitCode = Kvctl.run(TestConsole.of(directory, all, all), access -> client(), words);
        return all.toString(UTF_8) + (exitCode == 0 ? "" : "= " + exitCode);
    }

    @Test
    void stuck_sagas_come_first_with_the_reason_and_continue_as_an_operator_decides() throws Exception {
        assertThat(kvctl("saga", "list")).contains("no saga is running");
        Saga<String> buy = Saga.named("buy", 1, Codec.TEXT)
                .signal("approved", Duration.ofDays(1))
                .pivot("pay", step -> {})
                .step("ship", step -> {
                    throw new StepRefusedException("address unknown");
                })
                .build();
        try (KvClient db = client();
                Sagas sagas = Sagas.of(db)) {
            sagas.start(buy, "a-waits", "");
            assertThat(kvctl("saga", "list")).contains("a-waits", "no process runs buy 1");
            assertThat(kvctl("--endpoints", endpoint, "doctor"))
                    .contains("sagas 'buy 1' are waiting, but no process runs them", "= 1");
            sagas.run(buy);
            sagas.start(buy, "z-stuck", "");
            assertThat(kvctl("saga", "signal", "z-stuck", "approved", "Ann")).contains("signalled z-stuck");
            assertThat(sagas.await("z-stuck", TIMEOUT).phase()).isEqualTo(Phase.STUCK);

            String list = kvctl("saga", "list");
            assertThat(list).containsSubsequence("z-stuck", "ship refused: address unknown", "a-waits");
            assertThat(list)
                    .contains("'kvctl saga show z-stuck' shows what to do", "= 1")
                    .doesNotContain("no process runs");
            assertThat(kvctl("--endpoints", endpoint, "doctor"))
                    .contains("the first z-stuck: ship refused: address unknown", "= 1");
            ClusterView console = ClusterView.of(db, List.of(endpoint), new Elections());
            await().untilAsserted(() -> assertThat(Api.of()
                            .answer("cluster", console, new Query(Map.of()))
                            .compact())
                    .contains("the first z-stuck: ship refused: address unknown"));
            assertThat(kvctl("saga", "show", "z-stuck"))
                    .contains("address unknown", "Ann", "kvctl saga retry z-stuck", "kvctl saga skip z-stuck")
                    .doesNotContain("kvctl saga compensate");
            assertThat(kvctl("saga", "compensate", "z-stuck")).contains("past its pivot", "= 5");
            assertThat(kvctl("saga", "skip", "z-stuck")).contains("z-stuck");
            assertThat(sagas.await("z-stuck", TIMEOUT).phase()).isEqualTo(Phase.DONE);

            assertThat(kvctl("saga", "compensate", "a-waits")).contains("a-waits");
            assertThat(sagas.await("a-waits", TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
            assertThat(kvctl("saga", "list")).contains("no saga is running");
            assertThat(kvctl("saga", "list", "--all", "-o", "json")).contains("\"phase\":\"undone\"");
            assertThat(kvctl("saga", "retry", "nobody")).contains("saga nobody is unknown", "= 1");
        }
    }

    @Test
    void traces_are_the_steps_in_an_inbox_whose_sagas_the_store_does_not_know() throws Exception {
        JdbcInbox inbox = JdbcInbox.inTable("inbox");
        try (PostgresServer server = PostgresServer.start(0);
                Connection sql = server.dataSource().getConnection();
                KvClient db = client();
                Sagas sagas = Sagas.of(db)) {
            inbox.createTable(sql);
            sql.setAutoCommit(false);
            List.of("known", "again").forEach(id -> sagas.start(failing(1), id, ""));
            sagas.start(failing(1), "paid", "");
            sagas.end("paid", Phase.UNDONE);
            for (String key : List.of("known/pay", "paid/pay", "lost/pay", "again/pay", "/billing/foreign/pay")) {
                inbox.once(sql, key, () -> {});
            }
            try (Statement age = sql.createStatement()) {
                age.execute("UPDATE inbox SET changed_ms = changed_ms - 600000 WHERE id LIKE '%again/pay'");
            }
            sql.commit();
            String bank = "--database=bank=" + server.url();

            assertThat(kvctl("saga", "traces", bank, "--since", "1h"))
                    .containsPattern("lost +pay +done .* bank +unknown +forgotten")
                    .containsPattern("paid +pay +done .* bank +undone +contradicts")
                    .containsPattern("again +pay +done .* bank +running +restarted")
                    .doesNotContainPattern("known +pay|foreign")
                    .endsWith("= 1");
            assertThat(kvctl("saga", "traces", bank, "--since", "1h", "--namespace", "billing"))
                    .contains("foreign")
                    .doesNotContain("lost");
            assertThat(kvctl("saga", "traces", bank, "--since", "1h", "--table", "other"))
                    .contains("cannot be read", "= 3");
            assertThat(kvctl("saga", "traces", bank)).contains("give --since", "= 2");
        }
    }

    private static Saga<String> failing(int version) {
        StepBody<String> fails = step -> {
            throw new IllegalStateException("no answer");
        };
        return Saga.named("buy", version, Codec.TEXT)
                .pivot("pay", version == 1 ? fails : step -> {})
                .within(version == 1 ? Duration.ofMillis(1) : BEYOND_TIMEOUT)
                .step("ship", fails)
                .within(Duration.ofMillis(1))
                .build();
    }

    @Test
    void sagas_are_counted_filtered_stopped_retried_together_and_ended() throws Exception {
        try (KvClient db = client();
                Sagas sagas = Sagas.of(db)) {
            List.of("gone-1", "gone-2").forEach(id -> sagas.start(failing(3), id, ""));
            assertThat(kvctl("saga", "list", "--limit", "1")).contains("1 more are not listed", "buy 3: 2 running");
            assertThat(kvctl("saga", "end", "gone-1", "--as", "undone")).contains("ended gone-1");
            assertThat(kvctl("saga", "list", "--phase", "undone"))
                    .contains("gone-1", "ended by an operator")
                    .doesNotContain("gone-2");

            sagas.run(failing(1));
            sagas.run(failing(2));
            sagas.start(failing(1), "paying", "").await(TIMEOUT);
            sagas.start(failing(2), "manual", "").await(TIMEOUT);
            sagas.start(failing(2), "shipping", "").await(TIMEOUT);
            assertThat(kvctl("saga", "list", "--definition", "buy:1", "-o", "json"))
                    .contains("paying", "{\"definition\":\"buy\",\"version\":2,\"phase\":\"stuck\",\"sagas\":2,")
                    .doesNotContain("shipping");
            assertThat(kvctl("saga", "show", "manual")).contains("kvctl saga stop manual");
            assertThat(kvctl("saga", "stop", "manual")).isEqualToIgnoringNewLines("stopped manual at ship");
            assertThat(kvctl("saga", "retry", "--all", "--definition", "buy:2"))
                    .contains("shipping", "retrying 1 sagas");
            assertThat(kvctl("saga", "retry", "manual", "--restored")).endsWith("= 2");
            assertThat(kvctl("saga", "compensate", "paying")).contains("compensation does not undo pay");

            ClusterView console = ClusterView.of(db, List.of(endpoint), new Elections());
            assertThat(Api.of()
                            .answer("sagas", console, new Query(Map.of("kind", "buy:3", "all", "true", "limit", "1")))
                            .compact())
                    .contains("gone-1", "\"omitted\":1", "\"version\":3,\"phase\":\"running\",\"sagas\":1")
                    .doesNotContain("manual");

            Saga<String> retired = Saga.named("old", 1, Codec.TEXT)
                    .signal("go", BEYOND_TIMEOUT)
                    .build();
            sagas.start(retired, "old-1", "");
            assertThat(kvctl("saga", "compensate", "old-1")).contains("no process runs old 1");
            assertThat(kvctl("saga", "end", "old-1", "--as", "done")).contains("a pending compensate was discarded");
        }
    }
}
