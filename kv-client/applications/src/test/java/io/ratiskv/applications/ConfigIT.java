package io.ratiskv.applications;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ratiskv.client.KvClient;
import io.ratiskv.spring.KvConfig;
import io.ratiskv.spring.KvConfigAutoConfiguration;
import io.ratiskv.spring.KvConfigChangedEvent;
import io.ratiskv.spring.KvSetupException;
import jakarta.annotation.PostConstruct;
import jakarta.validation.constraints.Min;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.convert.converter.Converter;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;

/** Imported settings and their changes, with the Boot that this module is built with. */
class ConfigIT extends SharedCluster {

    private final String prefix = UUID.randomUUID() + "/";
    private final List<Set<String>> events = new CopyOnWriteArrayList<>();
    private @Nullable ConfigurableApplicationContext application;

    @Validated
    @ConfigurationProperties("shop")
    static class Shop {
        private final Map<String, String> partners = new TreeMap<>();
        private final Mail mail = new Mail();
        private List<String> hosts = new ArrayList<>();
        private String url = "none";
        private String id = "";
        private String loudUrl = "";
        private Price price = new Price(0);

        @Min(1)
        private int workers = 5;

        @PostConstruct
        void derive() {
            loudUrl = url.toUpperCase(Locale.ROOT);
        }

        public Map<String, String> getPartners() {
            return partners;
        }

        public Mail getMail() {
            return mail;
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setHosts(List<String> hosts) {
            this.hosts = hosts;
        }

        public void setUrl(String url) {
            this.url = url;
        }

        public String getId() {
            return id;
        }

        public void setId(String id) {
            this.id = id;
        }

        public void setPrice(Price price) {
            this.price = price;
        }

        public void setWorkers(int workers) {
            this.workers = workers;
        }

        public String state() {
            return url + " " + loudUrl + " " + workers + " " + price.cents();
        }
    }

    /** Its initialization gives another result each time it runs on one object. */
    @ConfigurationProperties("api")
    static class Api {
        final List<String> hosts = new ArrayList<>();
        String url = "";
        int retries;

        @PostConstruct
        void complete() {
            hosts.add("localhost");
            url += "/v1";
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setUrl(String url) {
            this.url = url;
        }

        public void setRetries(int retries) {
            this.retries = retries;
        }
    }

    static class Mail {
        String sender = "nobody";

        public void setSender(String sender) {
            this.sender = sender;
        }
    }

    record Price(int cents) {}

    static class PriceConverter implements Converter<String, Price> {
        @Override
        public Price convert(String euros) {
            return new Price(100 * Integer.parseInt(euros.replace(" EUR", "")));
        }
    }

    @Validated
    @ConfigurationProperties("limits")
    record Limits(@Min(1) Integer orders) {}

    @Configuration
    @ImportAutoConfiguration({KvConfigAutoConfiguration.class, PropertyPlaceholderAutoConfiguration.class})
    @EnableConfigurationProperties({Shop.class, Limits.class, Api.class})
    static class Base {
        @Bean
        @ConfigurationPropertiesBinding
        static PriceConverter prices() {
            return new PriceConverter();
        }

        @Bean
        @ConfigurationProperties("support")
        Mail support() {
            Mail mail = new Mail();
            mail.setSender("set by the factory");
            return mail;
        }

        @Bean
        @ConfigurationProperties("pool")
        HikariDataSource pool() {
            return new Pool();
        }

        @Bean
        StringBuilder banner(@Value("${banner:none}") String text) {
            return new StringBuilder(text);
        }
    }

    /** Rejects a new user once it has started, as Hikari does with most of its settings. */
    public static class Pool extends HikariDataSource {
        volatile boolean isStarted;

        @Override
        public void setUsername(String name) {
            if (isStarted) {
                throw new IllegalStateException("sealed");
            }
            super.setUsername(name);
        }
    }

    /** Puts a proxy in front of classes with {@code @Validated}. */
    @Configuration
    static class Proxies {
        @Bean
        static MethodValidationPostProcessor validation() {
            MethodValidationPostProcessor processor = new MethodValidationPostProcessor();
            processor.setProxyTargetClass(true);
            processor.setValidatedAnnotationType(Proxied.class);
            return processor;
        }

        @Bean
        @ConfigurationProperties("proxied")
        Greeting proxied() {
            return new Greeting();
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Proxied {}

    @Proxied
    static class Greeting {
        private String text = "default";

        public String getText() {
            return text;
        }

        public void setText(String text) {
            this.text = text;
        }
    }

    @Configuration
    @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
    static class Cloud {
        @Bean
        @RefreshScope
        Greeting greeting(@Value("${greeting}") String text) {
            if (text.isEmpty()) {
                throw new IllegalArgumentException("no text");
            }
            Greeting greeting = new Greeting();
            greeting.setText(text);
            return greeting;
        }
    }

    @AfterEach
    void stop() {
        if (application != null) {
            application.close();
        }
    }

    @Test
    void a_live_update_rebinds_beans_including_deleted_keys_and_placeholders() {
        commit("host=a", "shop.url=http://${host}", "shop.id=${random.uuid}", "shop.workers=9", "shop.mail.sender=ann");
        commit("shop.hosts[0]=a", "shop.hosts[1]=b", "shop.partners.x=1", "shop.partners.y=2", "support.sender=bob");
        commit("proxied.text=stored");
        start(List.of(Proxies.class));
        Shop shop = application().getBean(Shop.class);
        Mail mail = shop.getMail();
        String id = shop.getId();

        apply("host=b", "shop.price=2 EUR", "shop.workers", "shop.hosts[1]", "shop.partners.y", "shop.mail.sender");
        apply("support.sender", "proxied.text");

        assertThat(shop.state()).isEqualTo("http://b HTTP://B 5 200");
        assertThat(shop.getHosts()).containsExactly("a");
        assertThat(shop.getPartners()).containsExactly(entry("x", "1"));
        assertThat(mail.sender).isEqualTo("nobody");
        assertThat(shop.getId()).isEqualTo(id);
        assertThat(application().getBean("support", Mail.class).sender).isEqualTo("set by the factory");
        assertThat(application().getBean(Greeting.class).getText()).isEqualTo("default");
        assertThat(events.get(1)).containsExactlyInAnyOrder("support.sender", "proxied.text");
        assertThat(health()).doesNotContain("restartRequired", "rejected");
    }

    @Test
    void bean_initialization_is_not_applied_cumulatively_after_live_updates() {
        commit("api.url=a", "api.hosts[0]=x");
        start(List.of());
        Api api = application().getBean(Api.class);

        apply("api.retries=1");
        assertThat(api.url + " " + api.hosts + " " + api.retries).isEqualTo("a/v1 [x, localhost] 1");

        apply("api.url=b", "api.hosts[0]=y");
        assertThat(api.url + " " + api.hosts + " " + api.retries).isEqualTo("b/v1 [y, localhost] 1");
    }

    @Test
    void an_invalid_change_is_rejected_as_a_whole_and_reported_without_its_values() {
        commit("shop.url=old");
        start(List.of());
        List<String> log = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                log.add(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger(KvConfig.class);
        logger.addAppender(appender);
        try {
            reject("shop.workers", "shop.url=new", "shop.workers=0");
            reject("shop.workers is not a valid int", "shop.workers=top-secret");
            reject("limits.orders", "shop.workers=1", "limits.orders=0");
            reject("shop.hosts[1]", "limits.orders", "shop.hosts[1]=gap");
            reject("logging.level", "shop.hosts[1]", "logging.level.shop=loud");
            reject("spring.profiles.active", "logging.level.shop", "spring.profiles.active=other");
        } finally {
            logger.detachAppender(appender);
        }

        assertThat(application().getBean(Shop.class).state()).isEqualTo("old OLD 5 0");
        assertThat(application().getEnvironment().getProperty("shop.url")).isEqualTo("old");
        assertThat(events).isEmpty();
        assertThat(gauge("rejected")).isOne();
        assertThat(String.join("\n", log)).contains("is not a valid int").doesNotContain("top-secret");

        apply("spring.profiles.active");

        assertThat(application().getBean(Shop.class).state()).isEqualTo("new NEW 1 0");
        assertThat(gauge("rejected")).isZero();
    }

    @Test
    void a_bean_that_cannot_apply_a_change_keeps_its_values_and_is_reported_as_requiring_a_restart() {
        commit("limits.orders=1", "pool.maximum-pool-size=3", "pool.username=ann");
        start(List.of());
        Pool pool = (Pool) application().getBean(HikariDataSource.class);
        pool.isStarted = true;

        apply("pool.maximum-pool-size=4");
        assertThat(pool.getMaximumPoolSize()).isEqualTo(4);

        apply("pool.maximum-pool-size=5", "pool.username=bob", "limits.orders=2", "banner=sale");
        assertThat(pool.getMaximumPoolSize()).isEqualTo(4);
        assertThat(health()).contains("UP", "pool=setting pool.username", "constructor", "banner=@Value");
        assertThat(gauge("restart.required")).isEqualTo(3);

        Supplier<Limits> limits = application().getBean(KvConfig.class).latest(Limits.class);
        apply("pool.username=ann", "limits.orders=3", "banner");
        assertThat(pool.getMaximumPoolSize()).isEqualTo(5);
        assertThat(limits.get()).isEqualTo(new Limits(3));
        assertThat(gauge("restart.required")).isZero();
    }

    @Test
    void imports_keep_their_precedence_and_a_commit_across_them_is_one_change() {
        commit("a/shop.url=shared", "b/shop.url=own", "a/shop.hosts[0]=x", "a/shop.hosts[1]=y", "b/shop.hosts[0]=x");
        run(List.of(), "--spring.config.import=ratis-kv:" + prefix + "a/,ratis-kv:" + prefix + "b/");
        assertThat(application().getBean(Shop.class).state()).startsWith("own");

        apply("b/shop.url", "b/shop.hosts[0]", "a/logging.level.config.test=trace");

        assertThat(events).containsExactly(Set.of("shop.url", "shop.hosts[0]", "logging.level.config.test"));
        assertThat(application().getBean(Shop.class).state()).startsWith("shared");
        assertThat(application().getBean(Shop.class).getHosts()).containsExactly("x", "y");
        assertThat(LoggerFactory.getLogger("config.test").isTraceEnabled()).isTrue();
        apply("a/logging.level.config.test");
        assertThat(LoggerFactory.getLogger("config.test").isTraceEnabled()).isFalse();
    }

    @Test
    void spring_clouds_refresh_neither_ends_the_updates_nor_bypasses_validation() {
        commit("greeting=one");
        start(List.of(Cloud.class));
        Greeting greeting = application().getBean(Greeting.class);
        assertThat(greeting.getText()).isEqualTo("one");

        apply("greeting=two");
        assertThat(greeting.getText()).isEqualTo("two");

        reject("@Value", "greeting");
        application().getBean(ContextRefresher.class).refresh();
        assertThat(greeting.getText()).isEqualTo("two");

        reject("IllegalArgumentException", "greeting=", "shop.url=new");
        assertThat(greeting.getText()).isEqualTo("two");
        assertThat(application().getEnvironment().getProperty("greeting")).isEqualTo("two");
        assertThat(application().getBean(Shop.class).state()).startsWith("none NONE");

        apply("greeting=three");
        assertThat(greeting.getText()).isEqualTo("three");
    }

    @Test
    void an_optional_import_is_loaded_when_the_cluster_becomes_reachable() {
        commit("shop.url=stored");
        cluster.kill("n1");
        try {
            run(List.of(), "--spring.config.import=optional:ratis-kv:" + prefix, "--ratis-kv.deadline=1s");
            await().until(() -> gauge("unreachable") == 1);
        } finally {
            cluster.restart("n1");
        }

        await().until(() -> !events.isEmpty());
        assertThat(application().getBean(Shop.class).state()).startsWith("stored");
        assertThat(gauge("unreachable")).isZero();
    }

    @Test
    void a_misspelled_import_is_reported(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("log");
        PrintStream original = System.out;
        try (PrintStream captured = new PrintStream(Files.newOutputStream(log), true, StandardCharsets.UTF_8)) {
            System.setOut(captured);
            start(List.of());
        } finally {
            System.setOut(original);
        }

        assertThat(log).content().contains("ratis-kv:" + prefix + " matches no key");
        assertThat(gauge("keys")).isZero();
        assertThatThrownBy(() -> run(List.of(), "--spring.config.import=optional:ratiskv:config/"))
                .isInstanceOf(KvSetupException.class)
                .hasMessageContaining("misspelled");
    }

    @Test
    void an_application_whose_profile_names_another_cluster_than_its_import_used_does_not_start(@TempDir Path directory)
            throws IOException {
        Files.write(
                directory.resolve("application.properties"),
                List.of("ratis-kv.endpoints=" + endpoints(), "spring.config.import=ratis-kv:" + prefix));
        Files.writeString(directory.resolve("application-test.properties"), "ratis-kv.endpoints=127.0.0.1:1");

        assertThatThrownBy(() -> application =
                        builder(List.of()).profiles("test").run("--spring.config.location=" + directory.toUri()))
                .isInstanceOf(KvSetupException.class)
                .hasMessageContaining("overridden afterwards with 127.0.0.1:1");
    }

    private void start(List<Class<?>> more) {
        run(more, "--spring.config.import=ratis-kv:" + prefix);
    }

    private void run(List<Class<?>> more, String... arguments) {
        // The validation of each change must accept a retired property, as the startup does.
        application = builder(more)
                .properties("ratis-kv.endpoints=" + endpoints(), "ratis-kv.defaults=0.7")
                .run(arguments);
    }

    private SpringApplicationBuilder builder(List<Class<?>> more) {
        ApplicationListener<?> recorder = event -> {
            if (event instanceof KvConfigChangedEvent changed) {
                events.add(changed.properties());
            }
        };
        return new SpringApplicationBuilder(
                        Stream.concat(Stream.of(Base.class), more.stream()).toArray(Class<?>[]::new))
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .listeners(recorder);
    }

    private static String endpoints() {
        return String.join(",", cluster.endpoints());
    }

    /** @param changes {@code name=value}, or a name to delete */
    private void commit(String... changes) {
        KvClient db = cluster.client();
        db.transact(tx -> {
            for (String change : changes) {
                String[] parts = change.split("=", 2);
                if (parts.length == 2) {
                    tx.put(prefix + parts[0], parts[1]);
                } else {
                    tx.delete(prefix + change);
                }
            }
            return true;
        });
    }

    private void apply(String... changes) {
        int before = events.size();
        commit(changes);
        await().untilAsserted(() -> assertThat(events).as(health()).hasSizeGreaterThan(before));
    }

    private void reject(String reason, String... changes) {
        commit(changes);
        await().untilAsserted(() -> assertThat(health()).contains("rejected=", reason));
    }

    private ConfigurableApplicationContext application() {
        return requireNonNull(application, "the test has started no application");
    }

    private String health() {
        return Healths.of(application(), "ratisKvConfigHealthIndicator");
    }

    private double gauge(String name) {
        MeterRegistry meters = new SimpleMeterRegistry();
        application().getBean("kvConfigMeters", MeterBinder.class).bindTo(meters);
        return meters.get("ratis.kv.config." + name).gauge().value();
    }
}
