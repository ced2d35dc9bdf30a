package io.ratiskv.spring.internal.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** A copy of the application's environment with given values for the imports. The application never sees it. */
final class EnvironmentSnapshot {
    private static final String RANDOM_SOURCE = "random";

    private final ConfigurableEnvironment environment;

    /** Leaves {@code ${random.*}} unresolved, which would otherwise look like a change every time. */
    private final ConfigurableEnvironment repeatable;

    private final Map<ConfigurationPropertyName, String> effective = new HashMap<>();

    /** @param imports the values by prefix; an import that is not named keeps its current values */
    EnvironmentSnapshot(ConfigurableEnvironment application, Map<String, Map<String, String>> imports) {
        environment = copy(application, imports);
        repeatable = copy(application, imports);
        repeatable.getPropertySources().remove(RANDOM_SOURCE);
        List<ConfigurationPropertySource> sources = StreamSupport.stream(
                        ConfigurationPropertySources.get(repeatable).spliterator(), false)
                .toList();
        for (ConfigurationPropertySource source : sources) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.forEach(name -> effective.computeIfAbsent(name, absent -> effectiveValue(absent, sources)));
            }
        }
    }

    private static ConfigurableEnvironment copy(
            ConfigurableEnvironment application, Map<String, Map<String, String>> imports) {
        MutablePropertySources sources = new MutablePropertySources();
        for (PropertySource<?> source : application.getPropertySources()) {
            if (source instanceof KvPropertySource imported) {
                sources.addLast(new MapPropertySource(
                        source.getName(),
                        new LinkedHashMap<>(imports.getOrDefault(imported.prefix(), imported.values()))));
            } else if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
                sources.addLast(source);
            }
        }
        ConfigurableEnvironment copy = new AbstractEnvironment(sources) {};
        copy.setActiveProfiles(application.getActiveProfiles());
        copy.setDefaultProfiles(application.getDefaultProfiles());
        copy.setConversionService(application.getConversionService());
        ConfigurationPropertySources.attach(copy);
        return copy;
    }

    /** Boot takes a whole list from one source, so an element also changes when it moves to another source. */
    private String effectiveValue(ConfigurationPropertyName name, List<ConfigurationPropertySource> sources) {
        boolean isInList = IntStream.range(0, name.getNumberOfElements()).anyMatch(name::isNumericIndex);
        for (int i = 0; i < sources.size(); i++) {
            ConfigurationProperty property = sources.get(i).getConfigurationProperty(name);
            if (property != null) {
                return (isInList ? i + ":" : "") + resolve(String.valueOf(property.getValue()));
            }
        }
        return "";
    }

    ConfigurableEnvironment environment() {
        return environment;
    }

    /** Resolves placeholders as far as possible, for comparison with another snapshot. */
    String resolve(String text) {
        try {
            return repeatable.resolvePlaceholders(text);
        } catch (IllegalArgumentException circular) {
            // Differs from the resolved text, so a bean that uses it is checked and reports the failure.
            return "circular " + text;
        }
    }

    /** The effective properties under a prefix, for {@link #differences}. */
    Map<ConfigurationPropertyName, String> under(ConfigurationPropertyName prefix) {
        Map<ConfigurationPropertyName, String> found = new HashMap<>(effective);
        found.keySet().removeIf(name -> !prefix.isAncestorOf(name));
        return found;
    }

    /** The properties that contain {@code ${random.*}}. */
    Set<ConfigurationPropertyName> random() {
        Set<ConfigurationPropertyName> names = new HashSet<>();
        effective.forEach((name, value) -> {
            if (value.contains("${" + RANDOM_SOURCE + ".")) {
                names.add(name);
            }
        });
        return names;
    }

    /** The keys that were added, changed or removed. */
    static <K> Set<K> differences(Map<K, String> before, Map<K, String> after) {
        Set<K> keys = new HashSet<>(before.keySet());
        keys.addAll(after.keySet());
        keys.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
        return keys;
    }
}
