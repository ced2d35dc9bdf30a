package io.ratiskv.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.KvClient;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.datasource.AbstractDataSource;

/** Pools take part in global transactions regardless of when they are created. */
class EarlyBeansTest {
    static final class UnavailablePool extends AbstractDataSource {
        @Override
        public Connection getConnection() throws SQLException {
            throw new SQLException("the database is unavailable", "08001");
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            return getConnection();
        }
    }

    static class Shop {
        @Bean({"pool", "alias"})
        static DataSource pool() {
            return new UnavailablePool();
        }

        @Bean
        static Transactions transactions() {
            KvClient unused = (KvClient) Proxy.newProxyInstance(
                    KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> null);
            return Transactions.of(unused, "shop");
        }
    }

    record NeedsPool(DataSource pool) implements BeanPostProcessor {}

    static class SeesPools implements BeanPostProcessor {
        private final List<Object> pools = new ArrayList<>();

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof DataSource) {
                pools.add(bean);
            }
            return bean;
        }
    }

    static class TooEarly {
        @Bean
        static BeanFactoryPostProcessor tooEarly(DataSource unused) {
            return beans -> {};
        }
    }

    @Test
    void a_pool_that_a_post_processor_depends_on_is_wrapped_as_a_branch_data_source() {
        try (AnnotationConfigApplicationContext context = start("pool", NeedsPool.class)) {
            assertThat(context.getBean(NeedsPool.class).pool()).isInstanceOf(BranchDataSource.class);
        }
    }

    @Test
    void the_post_processors_of_the_application_receive_the_pool_itself() {
        try (AnnotationConfigApplicationContext context = start("pool", SeesPools.class)) {
            assertThat(context.getBean(SeesPools.class).pools).singleElement().isInstanceOf(UnavailablePool.class);
        }
    }

    @Test
    void a_pool_that_is_named_by_an_alias_is_wrapped_as_a_branch_data_source() {
        try (AnnotationConfigApplicationContext context = start("alias", SeesPools.class)) {
            assertThat(context.getBean(DataSource.class)).isInstanceOf(BranchDataSource.class);
        }
    }

    @Test
    void a_pool_that_is_created_before_all_post_processors_stops_the_startup() {
        assertThatThrownBy(() -> start("pool", TooEarly.class))
                .isInstanceOf(KvSetupException.class)
                .hasMessageContaining("databases.orders=pool cannot take part");
    }

    private static AnnotationConfigApplicationContext start(String pool, Class<?> more) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "test",
                        Map.of("ratis-kv.transactions.group", "shop", "ratis-kv.transactions.databases.orders", pool)));
        context.register(Shop.class, more, KvTransactionsAutoConfiguration.class);
        context.refresh();
        return context;
    }
}
