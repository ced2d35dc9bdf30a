package io.ratiskv.applications;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import com.ulisesbocchio.jasyptspringboot.encryptor.DefaultLazyEncryptor;
import io.ratiskv.spring.KvConfigAutoConfiguration;
import io.ratiskv.spring.KvConfigChangedEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.mock.env.MockEnvironment;
import reactor.core.publisher.Flux;

/** Compares a refreshed application with a restarted one, beside libraries that wrap or precede the imports. */
class ConfigLibrariesIT extends SharedCluster {
    private static final String KEY = "a key for a test";

    private final String prefix = UUID.randomUUID() + "/";
    private final AtomicInteger changes = new AtomicInteger();
    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private BiConsumer<MutablePropertySources, PropertySource<?>> library = (sources, imported) -> {};

    enum Library {
        SPRING_CLOUD,
        BOOTSTRAP,
        JASYPT;

        String encrypt(String secret) {
            if (this != JASYPT) {
                return "{cipher}" + new EncryptorFactory().create(KEY).encrypt(secret);
            }
            MockEnvironment settings = new MockEnvironment()
                    .withProperty("jasypt.encryptor.password", KEY)
                    .withProperty("jasypt.encryptor.key-obtention-iterations", "1000");
            return "ENC(" + new DefaultLazyEncryptor(settings).encrypt(secret) + ")";
        }
    }

    @ConfigurationProperties("shop")
    static class Shop {
        private final Map<String, String> texts = new HashMap<>();
        private List<String> tokens = List.of();
        private int pin;

        public Map<String, String> getTexts() {
            return texts;
        }

        public void setTokens(List<String> tokens) {
            this.tokens = tokens;
        }

        public void setPin(int pin) {
            this.pin = pin;
        }

        List<Object> state() {
            return List.of(Map.copyOf(texts), tokens, pin);
        }
    }

    /** Fails like the class of Spring Cloud Gateway that has this bean name. */
    public record Routes(Environment environment) {
        public Flux<String> getRoutes() {
            return Flux.just(environment.getProperty("spring.cloud.gateway.predicate", "Path"))
                    .filter("Path"::equals)
                    .single()
                    .flux();
        }
    }

    @Configuration
    @ImportAutoConfiguration({
        KvConfigAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class
    })
    @EnableConfigurationProperties({Shop.class, LifecycleProperties.class})
    static class Base {
        @Bean
        Routes routeDefinitionRouteLocator(Environment environment) {
            return new Routes(environment);
        }
    }

    @Configuration
    @EnableEncryptableProperties
    static class Jasypt {}

    @AfterEach
    void stop() {
        applications.forEach(ConfigurableApplicationContext::close);
    }

    @ParameterizedTest
    @EnumSource
    void a_refreshed_application_has_the_secrets_of_a_restarted_one(Library with) {
        commit("shop.texts.rotated=" + with.encrypt("hush-1"), "shop.texts.hidden=plain", "shop.tokens[0]=a");
        commit("shop.texts.revealed=" + with.encrypt("hush-2"), "shop.texts.deleted=" + with.encrypt("hush-3"));
        commit("shop.texts.derived=<${shop.texts.rotated}>", "shop.texts.fixed=" + with.encrypt("hush-4"));
        commit("shop.tokens[1]=" + with.encrypt("hush-5"), "shop.tokens[2]=c");
        ConfigurableApplicationContext running = start(with, "--shop.texts.fixed=command");
        recordLog();

        apply(running, "shop.texts.rotated=" + with.encrypt("hush-6"), "shop.texts.hidden=" + with.encrypt("hush-7"));
        apply(running, "shop.texts.revealed=open", "shop.texts.deleted", "shop.texts.fixed=" + with.encrypt("hush-8"));
        apply(running, "shop.tokens[0]=b", "shop.tokens[2]");
        List<Object> expected = List.of(
                Map.of(
                        "rotated",
                        "hush-6",
                        "hidden",
                        "hush-7",
                        "revealed",
                        "open",
                        "derived",
                        "<hush-6>",
                        "fixed",
                        "command"),
                List.of("b", "hush-5"),
                0);
        assertThat(running.getBean(Shop.class).state()).isEqualTo(expected);
        assertThat(running.getEnvironment().getProperty("shop.texts.derived")).isEqualTo("<hush-6>");

        reject(running, "shop.pin is not a valid", "shop.pin=" + with.encrypt("hush-9"));
        reject(
                running,
                "shop.texts",
                "shop.pin",
                "shop.texts.rotated=" + with.encrypt("x").replaceFirst("(?<=[}(])", "00"));
        assertThat(running.getBean(Shop.class).state()).isEqualTo(expected);
        apply(running, "shop.texts.rotated=" + with.encrypt("hush-10"));
        assertThat(log).anyMatch(line -> line.contains("Rejected")).noneMatch(line -> line.contains("hush"));

        running.getBean(ContextRefresher.class).refresh();
        apply(running, "shop.pin=" + with.encrypt("7"));
        assertThat(health(running)).doesNotContain("rejected", "restartRequired", "unwatched");
        assertThat(running.getBean(Shop.class).state())
                .contains(7)
                .isEqualTo(start(with, "--shop.texts.fixed=command")
                        .getBean(Shop.class)
                        .state());
    }

    @ParameterizedTest
    @EnumSource
    void the_first_secret_of_a_running_application_is_decrypted(Library with) {
        commit("shop.pin=1");
        ConfigurableApplicationContext running = start(with);

        reject(running, "unbound", "unbound=" + with.encrypt("x").replaceFirst("(?<=[}(])", "00"));
        apply(running, "unbound", "shop.pin=" + with.encrypt("2"));

        assertThat(running.getBean(Shop.class).state()).contains(2);
    }

    @Test
    void an_import_is_found_in_a_composite_with_another_name() {
        commit("shop.pin=1");
        library = (sources, imported) -> {
            CompositePropertySource composite = new CompositePropertySource("all");
            composite.addPropertySource(imported);
            sources.replace(imported.getName(), composite);
        };
        ConfigurableApplicationContext running = start(Library.JASYPT);

        apply(running, "shop.pin=2");

        assertThat(running.getBean(Shop.class).state()).contains(2);
    }

    @Test
    void an_import_that_a_library_has_replaced_with_a_copy_is_reported() {
        commit("shop.pin=1");
        library = (sources, imported) ->
                sources.replace(imported.getName(), new MapPropertySource("copy", Map.of("shop.pin", "1")));

        assertThat(health(start(Library.SPRING_CLOUD))).startsWith("UP").contains("unwatched=[ratis-kv:" + prefix);
    }

    @Test
    void a_value_that_was_used_only_at_startup_requires_a_restart_until_it_returns() {
        String timeout = "spring.lifecycle.timeout-per-shutdown-phase";
        commit("shop.pin=1");
        library = (sources, imported) -> sources.addFirst(new MapPropertySource("vault", Map.of("shop.pin", "11")));
        ConfigurableApplicationContext running = start(Library.SPRING_CLOUD);

        apply(running, "shop.pin=2", timeout + "=1s");
        assertThat(health(running)).contains("restartRequired", "'vault' precedes", timeout + " only at startup");

        apply(running, "shop.pin=1", timeout);
        assertThat(health(running)).doesNotContain("restartRequired");
    }

    @Test
    void an_invalid_route_of_a_gateway_is_rejected() {
        ConfigurableApplicationContext running = start(Library.SPRING_CLOUD);

        reject(running, "a route of the gateway is invalid", "spring.cloud.gateway.predicate=Pth");

        assertThat(running.getEnvironment().containsProperty("spring.cloud.gateway.predicate"))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"key-value, shop/pin=", "yaml, 'data=shop:\n  pin: '", "properties, data=shop.pin="})
    void the_layouts_of_consul_bind_on_request(String format, String key) {
        commit(key + 1, "shop.tokens=a");
        ConfigurableApplicationContext running = start(Library.SPRING_CLOUD, "--ratis-kv.consul-format=" + format);
        assertThat(running.getBean(Shop.class).state()).contains(1, List.of("a"));

        reject(running, "rejected=", key + "\"\\u");
        apply(running, key + 2);

        assertThat(running.getBean(Shop.class).state()).contains(2);
    }

    private ConfigurableApplicationContext start(Library with, String... arguments) {
        ApplicationListener<?> counter = event -> changes.addAndGet(event instanceof KvConfigChangedEvent ? 1 : 0);
        ApplicationContextInitializer<ConfigurableApplicationContext> other = context -> {
            MutablePropertySources sources = context.getEnvironment().getPropertySources();
            library.accept(sources, requireNonNull(sources.get("ratis-kv:" + prefix)));
        };
        ConfigurableApplicationContext application = new SpringApplicationBuilder(
                        with == Library.JASYPT
                                ? new Class<?>[] {Base.class, Jasypt.class}
                                : new Class<?>[] {Base.class})
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .listeners(counter)
                .initializers(other)
                .run(Stream.concat(
                                Stream.of(
                                        "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints()),
                                        "--spring.config.import=ratis-kv:" + prefix,
                                        "--spring.cloud.bootstrap.enabled=" + (with == Library.BOOTSTRAP),
                                        "--encrypt.key=" + KEY,
                                        "--jasypt.encryptor.password=" + KEY,
                                        "--jasypt.encryptor.key-obtention-iterations=1000",
                                        "--logging.level.io.ratiskv.spring.internal.config=debug"),
                                Stream.of(arguments))
                        .toArray(String[]::new));
        applications.add(application);
        return application;
    }

    /** Records until the next application starts. */
    private void recordLog() {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                log.add(event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
        };
        appender.start();
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).addAppender(appender);
    }

    /** @param settings {@code name=value}, or a name to delete */
    private void commit(String... settings) {
        cluster.client().transact(tx -> {
            for (String setting : settings) {
                String[] parts = setting.split("=", 2);
                if (parts.length == 2) {
                    tx.put(prefix + parts[0], parts[1]);
                } else {
                    tx.delete(prefix + setting);
                }
            }
            return true;
        });
    }

    private void apply(ConfigurableApplicationContext running, String... settings) {
        int before = changes.get();
        commit(settings);
        await().untilAsserted(() -> assertThat(changes).as(health(running)).hasValueGreaterThan(before));
    }

    private void reject(ConfigurableApplicationContext running, String reason, String... settings) {
        commit(settings);
        await().untilAsserted(() -> assertThat(health(running)).contains("rejected=", reason));
    }

    private static String health(ConfigurableApplicationContext running) {
        return Healths.of(running, "ratisKvConfigHealthIndicator");
    }
}
