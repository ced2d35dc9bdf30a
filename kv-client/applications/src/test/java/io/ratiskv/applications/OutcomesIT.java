package io.ratiskv.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.applications.JtaIT.BeforeCommit;
import io.ratiskv.applications.JtaIT.Methods;
import io.ratiskv.applications.JtaIT.Service;
import io.ratiskv.client.KvClient;
import io.ratiskv.testing.database.DatabaseServer;
import io.ratiskv.transactions.DecisionUnknownException;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.NotPreparableException;
import io.ratiskv.transactions.Transactions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Caches and entities follow the outcome of the whole transaction. */
class OutcomesIT extends SharedCluster {
    private static final AtomicBoolean losesDecision = new AtomicBoolean();

    private static DatabaseServer server;
    private static Service shop;
    private static String url;
    private static Methods methods;

    @Configuration
    static class LostDecisions {
        @Bean
        Transactions transactions(KvClient client) {
            KvClient failing = (KvClient) Proxy.newProxyInstance(
                    KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                        if (method.getName().equals("withDeadline") && losesDecision.get()) {
                            throw new DecisionUnknownException("no response", "id", null);
                        }
                        try {
                            return method.invoke(client, args);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
            return Transactions.of(failing, "test");
        }
    }

    @BeforeAll
    static void start() throws Exception {
        server = Engine.POSTGRESQL.start();
        url = Engine.POSTGRESQL.createDatabase(server, "shop");
        shop = Service.start(
                cluster,
                "shop",
                url,
                "--spring.main.web-application-type=none",
                "--spring.main.sources=" + LostDecisions.class.getName());
        methods = shop.bean(Methods.class);
    }

    @AfterAll
    static void stop() throws Exception {
        try (DatabaseServer stopped = server) {
            shop.context().close();
        }
    }

    @Test
    void no_cache_keeps_what_was_read_before_a_branch_of_unknown_outcome_commits() {
        long id = shop.stored("old");
        Supplier<String> label = () -> shop.find(id).label;

        assertThatThrownBy(() -> shop.in().global(() -> {
                    shop.find(id).label = "new";
                    methods.evict("note");
                    current().put("changed", "note");
                    losesDecision.set(true);
                }))
                .isInstanceOf(DecisionUnknownException.class);
        losesDecision.set(false);
        assertThat(methods.cached("note", label)).isEqualTo("old");
        assertThat(methods.cached("note", () -> "loaded again")).isEqualTo("old");
        assertThat(shop.isCached(id)).isFalse();

        Service restarted = Service.start(cluster, "shop", url, "--spring.main.web-application-type=none");
        try {
            await().until(() -> restarted.isCached(id));
            assertThat(restarted.find(id).label).isEqualTo("old");
            String branch = shop.outside().queryForObject(Engine.POSTGRESQL.preparedQuery(), String.class);
            shop.outside().execute("COMMIT PREPARED '" + branch + "'");

            await().until(() -> "new".equals(restarted.find(id).label));
        } finally {
            restarted.context().close();
        }
        await().until(() -> shop.isCached(id) && label.get().equals("new"));
        await().until(() -> methods.cached("note", label).equals("new"));
    }

    @Test
    void a_read_only_transaction_fails_only_if_it_would_drop_entities_and_commit_other_changes() {
        long id = shop.stored("kept");

        methods.globalReadOnly(() -> current().put("copy", String.valueOf(shop.find(id).label)));
        methods.globalReadOnly(() -> shop.find(id).label = "dropped");
        assertThatThrownBy(() -> methods.globalReadOnly(() -> {
                    shop.find(id).label = "dropped";
                    shop.context().publishEvent(new BeforeCommit(() -> current().put("half", "1")));
                }))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("Remove readOnly");

        assertThat(cluster.client().get("copy")).isPresent();
        assertThat(cluster.client().get("half")).isEmpty();
        assertThat(shop.labels()).contains("kept").doesNotContain("dropped");
    }

    @Test
    void a_method_is_refused_inside_a_transaction_of_another_manager_on_the_same_database() {
        TransactionTemplate other = new TransactionTemplate(new JdbcTransactionManager(shop.bean(DataSource.class)));

        assertThatThrownBy(() -> other.executeWithoutResult(status -> shop.in().local(() -> shop.add("split"))))
                .hasMessageContaining("Remove the other manager");

        assertThat(shop.labels()).doesNotContain("split");
    }

    private static GlobalTransaction current() {
        return shop.bean(Transactions.class).current().orElseThrow();
    }
}
