package io.ratiskv.spring.internal.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Spring Cloud decrypts {@code {cipher}} values at startup, into a property source that precedes the others. This class
 * repeats that step with Spring Cloud's own code.
 */
final class Decryption {
    static final String SOURCE = "decrypted";
    static final String MARKER = "{cipher}";

    private static final boolean HAS_SPRING_CLOUD = ClassUtils.isPresent(
            "org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor",
            Decryption.class.getClassLoader());

    private Decryption() {}

    /**
     * Returns the decrypted values that the application would have after a restart.
     *
     * @param copy an environment with the new values, which this method changes
     * @param imported the names in the imports
     * @throws IllegalStateException if a value cannot be decrypted
     */
    static Map<String, Object> repeat(
            ApplicationContext application, ConfigurableEnvironment copy, Set<String> imported) {
        Set<String> earlier = valuesIn(copy.getPropertySources()).keySet();
        if (HAS_SPRING_CLOUD) {
            copy.getPropertySources().remove(SOURCE);
            SpringCloud.decrypt(application.getParent(), copy);
        }
        Map<String, Object> values = valuesIn(copy.getPropertySources());
        // Other sources were added too late to be decrypted.
        values.keySet().removeIf(name -> !earlier.contains(name) && !imported.contains(name));
        return values;
    }

    static Map<String, Object> valuesIn(MutablePropertySources sources) {
        Map<String, Object> values = new HashMap<>();
        if (sources.get(SOURCE) instanceof EnumerablePropertySource<?> source
                && source.getSource() instanceof Map<?, ?> map) {
            map.forEach((name, value) -> values.put(name.toString(), value));
        }
        return values;
    }

    static void replace(MutablePropertySources sources, Map<String, Object> values) {
        if (values.equals(valuesIn(sources))) {
            return;
        }
        SystemEnvironmentPropertySource source = new SystemEnvironmentPropertySource(SOURCE, values);
        if (sources.contains(SOURCE)) {
            sources.replace(SOURCE, source);
        } else {
            sources.addFirst(source);
        }
    }

    private static final class SpringCloud {
        /** The first step does nothing with a bootstrap context, and the second nothing without one. */
        static void decrypt(@Nullable ApplicationContext bootstrap, ConfigurableEnvironment copy) {
            new DecryptEnvironmentPostProcessor().postProcessEnvironment(copy, new SpringApplication());
            if (bootstrap != null) {
                try (GenericApplicationContext temporary = new GenericApplicationContext()) {
                    temporary.setEnvironment(copy);
                    bootstrap
                            .getBeanProvider(EnvironmentDecryptApplicationInitializer.class)
                            .ifUnique(initializer -> initializer.initialize(temporary));
                }
            }
        }
    }
}
