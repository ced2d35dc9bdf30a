package io.ratiskv.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.transactions.saga.Saga;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

class KvAutoConfigurationTest {
    @Configuration
    @ImportAutoConfiguration({
        KvTransactionsAutoConfiguration.class,
        KvLocksAutoConfiguration.class,
        KvAutoConfiguration.class
    })
    static class Application {
        @Bean
        KvClient one() {
            return mock();
        }
    }

    @Configuration
    static class Second {
        @Bean
        KvClient other() {
            return mock();
        }
    }

    @Configuration
    static class WithSaga {
        @Bean
        Saga<String> saga() {
            return Saga.named("buy", 1, Codec.TEXT)
                    .step("pay", step -> {})
                    .harmless()
                    .build();
        }
    }

    /** Behaves like a Mockito mock: every method returns null. */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    private static KvClient mock() {
        return (KvClient) Proxy.newProxyInstance(
                KvClient.class.getClassLoader(),
                new Class<?>[] {KvClient.class},
                (self, method, args) -> switch (method.getName()) {
                    case "hashCode" -> 1;
                    case "equals" -> self == args[0];
                    case "toString" -> "mock";
                    default -> null;
                });
    }

    private static ConfigurableApplicationContext run(Class<?> more, String... arguments) {
        return new SpringApplicationBuilder(Application.class, more)
                .web(WebApplicationType.NONE)
                .run(arguments);
    }

    @Test
    void an_application_with_sagas_starts_though_its_client_is_a_mock() {
        try (ConfigurableApplicationContext application = run(WithSaga.class)) {
            assertThat(application.getBean("kvSagaRunners", Lifecycle.class).isRunning())
                    .isTrue();
            assertThat(application.getBeansOfType(LockRegistry.class)).hasSize(1);
        }
    }

    @Test
    void no_saga_runners_are_created_if_sagas_are_disabled() {
        try (ConfigurableApplicationContext job = run(WithSaga.class, "--ratis-kv.sagas.enabled=false")) {
            assertThat(job.containsBean("kvSagaRunners")).isFalse();
        }
    }

    @Test
    void an_invalid_namespace_for_sagas_stops_the_start_and_names_the_property() {
        assertThatThrownBy(() -> run(WithSaga.class, "--ratis-kv.transactions.namespace=a/b"))
                .hasStackTraceContaining("ratis-kv.transactions.namespace cannot be used");
    }

    @Test
    void an_application_may_have_several_clients_and_no_primary_one() {
        try (ConfigurableApplicationContext application = run(Second.class)) {
            assertThat(application.getBeansOfType(KvClient.class)).hasSize(2);
            assertThat(application.getBeansOfType(LockRegistry.class)).isEmpty();
        }
    }
}
