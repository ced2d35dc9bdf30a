package io.ratiskv.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.KvClient;
import io.ratiskv.sync.TableSync;
import java.io.File;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.TransactionStatus;

/** The setup of the outbox and sync jobs, without a database or a cluster. */
@Tag("extended")
class KvSyncAutoConfigurationTest {
    private static final String OUTBOX = "outbox.name=orders";
    private static final String CAPTURE = "sync.captures.customers.table=customers";
    private static final String SET = "sync.capture-sets.shop.tables=customers";

    @ImportAutoConfiguration({KvAutoConfiguration.class, KvSyncAutoConfiguration.class})
    static class Application {
        @Bean
        KvClient client() {
            return (KvClient) Proxy.newProxyInstance(
                    KvClient.class.getClassLoader(),
                    new Class<?>[] {KvClient.class},
                    (self, method, args) -> method.getName().equals("hashCode") ? 1 : null);
        }
    }

    /** Starts the application with the given properties, and returns the names of its beans. */
    public static final class Start implements Function<String, List<String>> {
        @Override
        public List<String> apply(String properties) {
            try (AnnotationConfigApplicationContext context = context(properties, 1)) {
                return List.of(context.getBeanDefinitionNames());
            }
        }

        static AnnotationConfigApplicationContext context(String properties, int pools, Class<?>... beans) {
            AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new SimpleCommandLinePropertySource(Stream.of(properties.split(" "))
                            .map(property -> "--ratis-kv." + property)
                            .toArray(String[]::new)));
            for (int i = 0; i < pools; i++) {
                context.registerBean("pool" + i, DataSource.class, Start::unavailablePool);
            }
            context.register(Application.class);
            Stream.of(beans).forEach(context::register);
            context.refresh();
            return context;
        }

        @SuppressWarnings("ReferenceEquality") // Identity is meant.
        private static DataSource unavailablePool() {
            return (DataSource) Proxy.newProxyInstance(
                    Start.class.getClassLoader(), new Class<?>[] {DataSource.class}, (self, method, args) -> {
                        return switch (method.getName()) {
                            case "hashCode" -> 1;
                            case "equals" -> self == args[0];
                            default -> throw new SQLException("the database is unavailable", "08001");
                        };
                    });
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | outbox.name=orders                         | the application has no DataSource bean
            0 | outbox.name=orders outbox.relay=false      | the application has no DataSource bean
            2 | outbox.name=orders                         | ratis-kv.outbox.data-source is missing
            1 | outbox.name=orders outbox.data-source=shop | data-source=shop names no bean of type DataSource
            1 | outbox.table=events                        | ratis-kv.outbox.name is missing
            1 | outbox.name=Orders                         | ratis-kv.outbox has an invalid name
            1 | outbox.nmae=orders                         | [ratis-kv.outbox.nmae] were left unbound
            1 | sync.captures.a.colums=id                  | [ratis-kv.sync.captures.a.colums] were left unbound
            1 | sync.captures.a.prefix=a                   | ratis-kv.sync.captures.a.prefix has an invalid value
            1 | sync.outboxes.a.keep-relayed=400d          | ratis-kv.sync.outboxes.a.keep-relayed has an invalid
            1 | outbox.name=a outbox.keep-relayed=7        | ratis-kv.outbox.keep-relayed has an invalid
            1 | sync.captures.a.repair-every=5ms           | ratis-kv.sync.captures.a.repair-every has an invalid
            1 | outbox.name=a outbox.require-binding=false | ratis-kv.outbox.require-binding=false is not supported
            1 | sync.outboxes.a.require-binding=false      | require-binding cannot be false
            1 | sync.follows.a.queue=a sync.follows.a.strict=false | ratis-kv.sync.follows.a.strict=false is not supported
            1 | sync.follows.a.table=a                     | neither a prefix nor a queue
            1 | sync.follows.a.queue=a sync.follows.a.prefix=a/ | both a prefix and a queue
            1 | sync.follows.a.queue=a sync.follows.a.key=id    | ratis-kv.sync.follows.a.key has an invalid value
            1 | sync.follows.a.queue=a sync.follows.a.optional=n,n | ratis-kv.sync.follows.a.optional has an invalid
            1 | sync.follows.a.queue=a sync.follows.a.base64=n,n   | ratis-kv.sync.follows.a.base64 has an invalid
            1 | outbox.name=a sync.captures.a.table=a      | define two jobs with the same name
            1 | sync.capture-sets.a.tables=a sync.follow-sets.a.source=a | define two jobs with the same name
            2 | sync.capture-sets.a.tables=a sync.enabled=false | ratis-kv.sync.capture-sets.a.data-source is missing
            1 | sync.capture-sets.a.colums.b=id            | capture-sets.a.colums.b] were left unbound
            1 | sync.capture-sets.a.keys.Order_Lines=n,n   | ratis-kv.sync.capture-sets.a.keys.Order_Lines has an invalid
            1 | sync.capture-sets.a.columns[größe$]=n,n    | ratis-kv.sync.capture-sets.a.columns.größe$ has an invalid
            1 | sync.follow-sets.a.tables=a                | ratis-kv.sync.follow-sets.a.source is missing
            1 | sync.capture-sets.a.exclude-columns.A_b=c,c | exclude-columns.A_b has an invalid value
            1 | sync.follow-sets.a.source=b sync.follow-sets.a.exclude-columns.A_b=c,c | exclude-columns.A_b has an
            1 | sync.follow-sets.a.source=Shop             | ratis-kv.sync.follow-sets.a.source has an invalid value
            1 | sync.follow-sets.a.source=b sync.follow-sets.a.convert=round | 'round' is not one of [round-times,
            1 | sync.follow-sets.a.source=b sync.follow-sets.a.convert-columns.A_b.C_d[0]=x | convert-columns.A_b.C_d has an
            """)
    void an_invalid_setup_stops_the_startup_and_names_the_property(int pools, String properties, String problem) {
        assertThatThrownBy(() -> Start.context(properties, pools)).hasStackTraceContaining(problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            outbox.name=a sync.outboxes.b_1.table=b sync.follows.c.queue=c | a b_1 c | false
            outbox.name=a sync.outboxes.b.table=b sync.enabled=false       | a       | false
            outbox.name=a outbox.relay=false sync.outboxes.b.table=b       | b       | false
            outbox.name=a required=true                                    | a       | true
            sync.outboxes.b.table=b sync.enabled=false                     | ''      | true
            sync.follows.c.queue=c sync.follows.c.ignore=trace,span        | c       | false
            sync.captures.b.continuous-comparison=false                    | b       | false
            sync.capture-sets.b.exclude=tmp_* sync.follow-sets.c.source=b  | b c     | false
            sync.follow-sets.c.source=b sync.enabled=false                 | ''      | true
            """)
    void the_properties_select_the_jobs_and_whether_the_cluster_is_required(
            String properties, String jobs, boolean isRequired) {
        try (AnnotationConfigApplicationContext context = Start.context(properties, 1)) {
            assertThat(String.join(
                            " ",
                            context.getBean(TableSync.class).jobs().stream()
                                    .map(running -> running.job().name())
                                    .toList()))
                    .isEqualTo(jobs);
            assertThat(context.getBean(KvProperties.class).requiresCluster()).isEqualTo(isRequired);
        }
    }

    @Test
    void properties_that_ask_for_the_only_behavior_are_accepted() {
        String properties = "sync.follows.a.queue=a sync.follows.a.strict=true sync.outboxes.b.require-binding=true";
        try (AnnotationConfigApplicationContext context = Start.context(properties, 1)) {
            assertThat(context.getBean(TableSync.class).jobs()).hasSize(2);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            name=shop                      | 24
            defaults=0.4                   | 24
            sync.outboxes.a.keep-relayed=0 | 0
            """)
    void an_outbox_keeps_its_rows_for_a_day_unless_it_has_a_period(String properties, int hours) {
        try (AnnotationConfigApplicationContext context = Start.context("sync.outboxes.a.table=a " + properties, 1)) {
            assertThat(context.getBean(TableSync.class).jobs().getFirst().job())
                    .extracting("retention")
                    .isEqualTo(Duration.ofHours(hours));
        }
    }

    static class PrivateWait {
        @KvReadYourWrites
        @SuppressWarnings("UnusedMethod") // the starter inspects it
        private void read() {}
    }

    static class AsyncWait {
        @Async
        @KvReadYourWrites
        public void read() {}
    }

    static class NamedWait {
        @KvReadYourWrites(value = "copy", timeout = "${ratis-kv.name:5s}")
        public void read() {}
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PrivateWait | sync.follow-sets.copy.source=shop           | cannot intercept a private method
            AsyncWait   | sync.follow-sets.copy.source=shop           | is @Async
            NamedWait   | sync.follow-sets.other.source=shop          | needs a follower that is not defined
            NamedWait   | sync.enabled=false                          | needs a follower that is not defined
            NamedWait   | sync.follow-sets.copy.source=shop name=soon | which is not a duration
            NamedWait   | sync.follow-sets.copy.source=shop name=1h   | has the timeout PT1H
            """)
    void a_read_your_writes_method_that_cannot_wait_fails_the_startup(String bean, String properties, String problem)
            throws Exception {
        Class<?> type = Class.forName(getClass().getName() + "$" + bean);

        assertThatThrownBy(() -> Start.context(properties, 1, type)).hasStackTraceContaining(problem);
    }

    @Test
    void without_the_library_the_starter_works_but_rejects_its_properties() throws Exception {
        try (URLClassLoader loader = classPathWithout(TableSync.class)) {
            assertThat(start(loader, CAPTURE + " sync.enabled=false"))
                    .contains("kvTemplate")
                    .doesNotContain("kvTableSync");
            assertThatThrownBy(() -> start(loader, OUTBOX)).hasStackTraceContaining("kv-sql-sync is missing");
            assertThatThrownBy(() -> start(loader, CAPTURE)).hasStackTraceContaining("kv-sql-sync is missing");
            assertThatThrownBy(() -> start(loader, SET + " sync.enabled=false"))
                    .hasStackTraceContaining("kv-sql-sync is missing");
        }
    }

    @Test
    void without_spring_jdbc_sync_jobs_run_but_an_outbox_is_rejected() throws Exception {
        try (URLClassLoader loader = classPathWithout(ConnectionHolder.class, TransactionStatus.class)) {
            assertThat(start(loader, CAPTURE)).contains("kvSyncJobs");
            assertThat(start(loader, SET)).contains("kvSets");
            assertThatThrownBy(() -> start(loader, OUTBOX)).hasStackTraceContaining("spring-jdbc is missing");
        }
    }

    /** Unlike a filtering class loader, this also hides the libraries from the starter's own classes. */
    private static URLClassLoader classPathWithout(Class<?>... libraries) throws Exception {
        List<Path> hidden = new ArrayList<>();
        for (Class<?> library : libraries) {
            hidden.add(Path.of(
                    library.getProtectionDomain().getCodeSource().getLocation().toURI()));
        }
        List<URL> rest = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.isEmpty() && !hidden.contains(Path.of(entry).toAbsolutePath())) {
                rest.add(Path.of(entry).toUri().toURL());
            }
        }
        return new URLClassLoader(rest.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @SuppressWarnings("unchecked") // it is a copy of Start
    private static List<String> start(ClassLoader loader, String properties) throws ReflectiveOperationException {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            Object start =
                    loader.loadClass(Start.class.getName()).getConstructor().newInstance();
            return ((Function<String, List<String>>) start).apply(properties);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
