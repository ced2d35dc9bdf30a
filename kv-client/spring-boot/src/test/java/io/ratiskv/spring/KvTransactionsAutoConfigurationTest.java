package io.ratiskv.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.transactions.saga.Sagas;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class KvTransactionsAutoConfigurationTest {
    @Configuration
    static class TwoClusters {
        @Bean
        KvClient first() {
            return unused();
        }

        @Bean
        KvClient second() {
            return unused();
        }

        private static KvClient unused() {
            return (KvClient) Proxy.newProxyInstance(
                    TwoClusters.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> null);
        }
    }

    @Test
    void an_application_with_two_clients_and_no_sagas_starts_without_a_primary_client() {
        try (AnnotationConfigApplicationContext context =
                new AnnotationConfigApplicationContext(TwoClusters.class, KvTransactionsAutoConfiguration.class)) {
            assertThat(context.getBeansOfType(KvClient.class)).hasSize(2);
            assertThat(context.getBeansOfType(Sagas.class)).isEmpty();
        }
    }
}
