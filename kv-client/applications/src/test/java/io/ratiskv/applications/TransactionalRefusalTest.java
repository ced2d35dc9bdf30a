package io.ratiskv.applications;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ratiskv.client.KvClient;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.spring.KvTransactionsAutoConfiguration;
import io.ratiskv.transactions.Transactions;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.Ordered;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** Which uses of {@link KvTransactional} are rejected at startup. */
class TransactionalRefusalTest {
    private final ApplicationContextRunner withoutTransactions = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(KvTransactionsAutoConfiguration.class));
    private final ApplicationContextRunner withOwnBean =
            withoutTransactions.withBean(Transactions.class, () -> Transactions.of(unusedClient(), "shop"));
    private final ApplicationContextRunner application =
            withOwnBean.withPropertyValues("ratis-kv.transactions.group=shop");

    static class Plain {
        @KvTransactional
        @Transactional
        public void buy() {}
    }

    static class Private {
        @KvTransactional
        @SuppressWarnings("UnusedMethod") // only its annotation matters
        private void buy() {}
    }

    static class Static {
        @KvTransactional
        public static void buy() {}
    }

    @KvTransactional
    static class Final {
        public final void buy() {}
    }

    static class ReturnsFuture {
        @KvTransactional
        public CompletableFuture<String> buy() {
            return new CompletableFuture<>();
        }
    }

    static class ReturnsMono {
        @KvTransactional
        public Mono<String> buy() {
            return Mono.empty();
        }
    }

    static class TooLong {
        @KvTransactional(timeout = "1h")
        public void buy() {}
    }

    static class DifferentRules {
        @KvTransactional(noRollbackFor = IllegalStateException.class)
        @Transactional
        public void buy() {}
    }

    @EnableTransactionManagement(order = Ordered.HIGHEST_PRECEDENCE)
    static class LocalFirst {
        @Bean
        Plain plain() {
            return new Plain();
        }
    }

    static class CreatedEarly {
        static class Early implements BeanPostProcessor, Ordered {
            @Override
            public int getOrder() {
                return 0;
            }
        }

        @Bean
        static Plain plain() {
            return new Plain();
        }

        @Bean
        static Early early(Plain plain) {
            return new Early();
        }
    }

    static Stream<org.junit.jupiter.params.provider.Arguments> refused() {
        return Stream.of(
                arguments(Private.class, "a private method"),
                arguments(Static.class, "a static method"),
                arguments(Final.class, "a final method"),
                arguments(ReturnsFuture.class, "outside the transaction"),
                arguments(ReturnsMono.class, "outside the transaction"),
                arguments(TooLong.class, "timeout PT1H"),
                arguments(DifferentRules.class, "may roll back its part"),
                arguments(LocalFirst.class, "highest precedence"),
                arguments(CreatedEarly.class, "without a proxy"));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void a_method_that_would_not_be_atomic_is_refused(Class<?> bean, String problem) {
        assertRefused(application.withUserConfiguration(bean), problem);
    }

    @Test
    void the_annotation_is_refused_without_a_group_or_without_the_library() {
        assertRefused(withoutTransactions.withBean(Plain.class), "not set up");
        assertRefused(withOwnBean.withBean(Plain.class), "not set up");
        assertRefused(
                withoutTransactions.withBean(Plain.class).withClassLoader(new FilteredClassLoader(Transactions.class)),
                "not set up");
    }

    @Test
    void a_mock_of_an_annotated_bean_needs_no_proxy() {
        application
                .withInitializer(context -> context.getBeanFactory().registerSingleton("mock", new Plain()))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @EnableTransactionManagement(order = 0)
    static class Reordered {}

    @Test
    void the_global_transaction_stays_outside_a_local_one_whose_order_was_changed() {
        application
                .withBean(Plain.class)
                .withUserConfiguration(Reordered.class)
                .run(context -> assertThat(((Advised) context.getBean(Plain.class)).getAdvisors())
                        .extracting(advisor -> ((Ordered) advisor).getOrder())
                        .containsExactly(-1, 0));
    }

    static class CallsItself {
        public void buyAll(List<String> items) {
            items.forEach(item -> buy(item.trim()));
        }

        @KvTransactional
        public void buyTwo(String item) {
            twice(item);
        }

        private void twice(String item) {
            buy(item);
            buy(item);
        }

        @KvTransactional
        public void buy(String item) {}
    }

    @Test
    void a_call_that_bypasses_the_proxy_causes_a_warning_unless_the_caller_has_a_transaction() {
        Runnable start = () -> application
                .withBean(CallsItself.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(Warnings.of(KvTransactional.class, start))
                .singleElement()
                .asString()
                .contains("CallsItself.buyAll calls the @KvTransactional method buy ");
    }

    private static void assertRefused(ApplicationContextRunner runner, String problem) {
        runner.run(context -> {
            assertThat(context).hasFailed();
            assertThat(NestedExceptionUtils.getMostSpecificCause(requireNonNull(context.getStartupFailure())))
                    .isInstanceOf(KvSetupException.class)
                    .hasMessageContainingAll(".buy", problem);
        });
    }

    private static KvClient unusedClient() {
        return (KvClient) Proxy.newProxyInstance(
                KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> null);
    }
}
