package io.ratiskv.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.transactions.saga.Saga;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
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
            assertThat(application.getBeanNamesForType(
                            ResolvableType.forClassWithGenerics(LockRegistry.class, Lock.class)))
                    .hasSize(1);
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "transactions.jta",
                "transactions.strict-startup",
                "transactions.refuse-dual-writes",
                "transactions.refuseUnjoinedWrites",
                "sagas.endless-retries"
            })
    void a_retired_switch_may_only_be_true(String name) {
        run(WithSaga.class, "--ratis-kv." + name + "=true").close();

        assertThatThrownBy(() -> run(WithSaga.class, "--ratis-kv." + name + "=false"))
                .rootCause()
                .isInstanceOfSatisfying(KvSetupException.class, refusal -> {
                    assertThat(refusal.getMessage().replace("-", ""))
                            .containsIgnoringCase(name.replace("-", "") + "=false");
                    assertThat(refusal.remedy()).startsWith("Remove the property. ");
                });
    }

    @Test
    void a_retired_switch_is_also_refused_in_an_environment_variable() {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment
                .getPropertySources()
                .replace(name, new SystemEnvironmentPropertySource(name, Map.of("RATISKV_TRANSACTIONS_JTA", "false")));

        assertThatThrownBy(() -> new SpringApplicationBuilder(Application.class)
                        .web(WebApplicationType.NONE)
                        .environment(environment)
                        .run())
                .hasRootCauseMessage("ratis-kv.transactions.jta=false is not supported.");
    }

    @Test
    void retired_properties_without_a_wrong_value_are_accepted_and_hide_no_unknown_one() {
        run(WithSaga.class, "--ratis-kv.defaults=0.4", "--ratis-kv.cache.legacy-keys=false")
                .close();

        assertThatThrownBy(() -> run(WithSaga.class, "--ratis-kv.defaults=0.7", "--ratis-kv.transactions.jtaa=true"))
                .hasRootCauseMessage("The elements [ratis-kv.transactions.jtaa] were left unbound.");
    }

    @Test
    void an_application_may_have_several_clients_and_no_primary_one() {
        try (ConfigurableApplicationContext application = run(Second.class)) {
            assertThat(application.getBeansOfType(KvClient.class)).hasSize(2);
            assertThat(application.getBeansOfType(LockRegistry.class)).isEmpty();
        }
    }
}
