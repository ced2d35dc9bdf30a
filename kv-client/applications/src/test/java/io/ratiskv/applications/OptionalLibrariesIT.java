package io.ratiskv.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.spring.KvTemplate;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/** The starter without its optional libraries. Boot's {@code FilteredClassLoader} would hide them only from conditions. */
class OptionalLibrariesIT extends SharedCluster {
    private static final String SPRING = "org.springframework.transaction. org.springframework.dao. "
            + "org.springframework.jdbc. org.springframework.orm. org.springframework.integration. ";

    record Price(int cents) {}

    /** Runs in the class loader under test. */
    public static final class Starter implements Consumer<String[]> {
        @Override
        public void accept(String[] properties) {
            ClassLoader loader = Starter.class.getClassLoader();
            Class<?>[] configurations = ImportCandidates.load(AutoConfiguration.class, loader).getCandidates().stream()
                    .filter(name -> name.startsWith("io.ratiskv."))
                    // It is for Spring Integration, which needs spring-tx. This runner would load it despite its
                    // condition.
                    .filter(name -> !name.endsWith(".KvLocksAutoConfiguration"))
                    .map(name -> ClassUtils.resolveClassName(name, loader))
                    .toArray(Class<?>[]::new);
            String jackson3 = "tools.jackson.databind.json.JsonMapper";
            String jackson2 = "com.fasterxml.jackson.databind.ObjectMapper";
            new ApplicationContextRunner()
                    .withBean(ClassUtils.resolveClassName(
                            ClassUtils.isPresent(jackson3, loader) ? jackson3 : jackson2, loader))
                    .withConfiguration(AutoConfigurations.of(configurations))
                    .withPropertyValues(properties)
                    .run(context -> {
                        KvTemplate kv = context.getBean(KvTemplate.class);
                        Price price = new Price(3);
                        String key = "prices/" + UUID.randomUUID();
                        kv.put(key, price);
                        assertThat(kv.get(key, Price.class)).contains(price);
                    });
        }
    }

    private static final class Without extends URLClassLoader {
        private final List<String> packages;

        Without(URL[] path, List<String> packages) {
            super(path, ClassLoader.getPlatformClassLoader());
            this.packages = packages;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (packages.stream().anyMatch(name::startsWith)) {
                throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
        }

        @Override
        public @Nullable URL findResource(String name) {
            return packages.stream().anyMatch(name.replace('/', '.')::startsWith) ? null : super.findResource(name);
        }
    }

    @ParameterizedTest
    @CsvSource({
        SPRING + "org.apache.ibatis., ratis-kv.sagas.enabled=true",
        "tools.jackson., ratis-kv.cache.prefix=cache/",
        "org.springframework.cloud. reactor. com.fasterxml.jackson.core. com.fasterxml.jackson.databind.,"
                + " ratis-kv.cache.prefix=cache/",
        "org.springframework.cloud.loadbalancer. reactor. org.springframework.web.reactive., ratis-kv.discovery.enabled=true",
        "org.springframework.jdbc. org.springframework.orm. org.apache.ibatis., ratis-kv.transactions.group=test",
        "io.micrometer.core. org.springframework.boot.actuate. org.springframework.boot.health.,"
                + " ratis-kv.cache.prefix=cache/",
        "io.ratiskv.transactions. jakarta.transaction., ratis-kv.cache.prefix=cache/",
        SPRING + "io.ratiskv.transactions. jakarta.transaction., ratis-kv.cache.prefix=cache/"
    })
    @SuppressWarnings("unchecked") // Starter has this type
    void the_starter_works_without_each_optional_library(String packages, String property) throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (Without loader = new Without(path.toArray(URL[]::new), List.of(packages.split(" ")))) {
            Thread.currentThread().setContextClassLoader(loader);
            Object starter =
                    loader.loadClass(Starter.class.getName()).getConstructor().newInstance();
            ((Consumer<String[]>) starter).accept(new String[] {
                "ratis-kv.endpoints=" + String.join(",", cluster.endpoints()), "spring.application.name=shop", property
            });
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
