package io.ratiskv.spring.internal.config;

import io.ratiskv.spring.KvSetupException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * Checks before any bean exists that the imports came from the application's cluster, and protects them from being
 * reloaded.
 */
final class KvConfigInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String ENDPOINTS = "ratis-kv.endpoints";
    private static final String DEFAULT_PROPERTIES = "defaultProperties";

    /**
     * Spring Cloud's refresh loads all imports again, into a new environment to which it copies only the command line
     * and the default properties. Through this default property the loader finds the running sources and returns them.
     * Reading the store instead would bypass validation and, in a test, use the endpoints of
     * {@code application.properties}.
     */
    private static final String RUNNING_IMPORTS = "ratis-kv-internal.imports";

    private static final class RunningImports {
        private final ConfigurableEnvironment environment;

        RunningImports(ConfigurableEnvironment environment) {
            this.environment = environment;
        }
    }

    /** Empty while the application starts. */
    static List<KvPropertySource> runningImports(Binder binder) {
        return binder.bind(RUNNING_IMPORTS, Object.class).orElse(null) instanceof RunningImports running
                ? KvPropertySource.in(running.environment)
                : List.of();
    }

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        if (!KvPropertySource.in(environment).isEmpty()) {
            // Runs after all initializers, which may still override the endpoints.
            context.addBeanFactoryPostProcessor(beans -> {
                checkEndpoints(environment);
                publishRunningImports(environment);
            });
        }
    }

    private static void checkEndpoints(ConfigurableEnvironment environment) {
        List<KvPropertySource> imports = KvPropertySource.in(environment);
        boolean importedEndpoints = imports.stream()
                .flatMap(source -> source.values().keySet().stream())
                .anyMatch(name -> name.startsWith(ENDPOINTS));
        // An import may deliberately send the application to another cluster.
        List<String> expected = importedEndpoints
                ? imports.get(0).connection().endpoints()
                : Binder.get(environment)
                        .bind(ENDPOINTS, Bindable.listOf(String.class))
                        .orElse(List.of());
        for (KvPropertySource source : imports) {
            List<String> used = source.connection().endpoints();
            if (Collections.disjoint(used, expected)) {
                throw new KvSetupException(
                        "spring.config.import=" + source.getName() + " used ratis-kv.endpoints="
                                + String.join(",", used)
                                + ", but that property was overridden afterwards with " + String.join(",", expected)
                                + ". The application would run with the settings of another cluster.",
                        "Set the endpoints in an environment variable, on the command line, or in the same document as"
                                + " spring.config.import. For a profile, move the import into the profile's file.",
                        null);
            }
        }
    }

    private static void publishRunningImports(ConfigurableEnvironment environment) {
        MutablePropertySources sources = environment.getPropertySources();
        Map<String, Object> defaults = new LinkedHashMap<>();
        MapPropertySource merged = new MapPropertySource(DEFAULT_PROPERTIES, defaults);
        if (sources.get(DEFAULT_PROPERTIES) instanceof MapPropertySource existing) {
            defaults.putAll(existing.getSource());
            sources.replace(DEFAULT_PROPERTIES, merged);
        } else if (!sources.contains(DEFAULT_PROPERTIES)) {
            sources.addLast(merged);
        }
        defaults.put(RUNNING_IMPORTS, new RunningImports(environment));
    }
}
