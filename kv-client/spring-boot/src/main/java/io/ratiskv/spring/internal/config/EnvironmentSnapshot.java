package io.ratiskv.spring.internal.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** A copy of the application's environment with given values for the imports. The application never sees it. */
final class EnvironmentSnapshot {
    private static final String RANDOM_SOURCE = "random";

    private final ConfigurableEnvironment environment;

    /** Leaves {@code ${random.*}} unresolved, which would otherwise look like a change every time. */
    private final ConfigurableEnvironment repeatable;

    private final Map<ConfigurationPropertyName, String> effective = new HashMap<>();

    /** The values of the imports, as they are stored, and with their precedence applied. */
    private final Map<String, String> imported = new HashMap<>();

    private final Map<String, Object> decrypted;
    private final Map<ConfigurationPropertyName, String> unreadable = new HashMap<>();

    /**
     * @param changes the values by prefix; an import that is not named keeps its current values
     * @throws IllegalStateException if a value cannot be decrypted
     */
    EnvironmentSnapshot(ConfigurableApplicationContext context, Map<String, Map<String, String>> changes) {
        ConfigurableEnvironment application = context.getEnvironment();
        Map<String, Map<String, String>> imports = new HashMap<>(changes);
        boolean hasSecrets = false;
        for (KvPropertySource source : KvPropertySource.in(application)) {
            Map<String, String> values = imports.computeIfAbsent(source.prefix(), prefix -> source.values());
            values.forEach(imported::putIfAbsent);
            hasSecrets |= values.values().stream().anyMatch(value -> value.startsWith(Decryption.MARKER));
        }
        Map<String, Object> current = Decryption.valuesIn(application.getPropertySources());
        decrypted = changes.isEmpty() || (!hasSecrets && current.isEmpty())
                ? current
                : Decryption.repeat(context, copy(application, imports, current), imported.keySet());
        environment = copy(application, imports, decrypted);
        repeatable = copy(application, imports, decrypted);
        repeatable.getPropertySources().remove(RANDOM_SOURCE);
        List<ConfigurationPropertySource> sources = StreamSupport.stream(
                        ConfigurationPropertySources.get(repeatable).spliterator(), false)
                .toList();
        for (ConfigurationPropertySource source : sources) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.forEach(name -> effective.computeIfAbsent(name, absent -> readableValue(absent, sources)));
            }
        }
    }

    private static ConfigurableEnvironment copy(
            ConfigurableEnvironment application,
            Map<String, Map<String, String>> imports,
            Map<String, Object> decrypted) {
        MutablePropertySources sources = new MutablePropertySources();
        for (PropertySource<?> source : application.getPropertySources()) {
            if (!KvPropertySource.behind(source).isEmpty()) {
                sources.addLast(KvPropertySource.view(source, imports));
            } else if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
                sources.addLast(source);
            }
        }
        Decryption.replace(sources, decrypted);
        ConfigurableEnvironment copy = new AbstractEnvironment(sources) {};
        copy.setActiveProfiles(application.getActiveProfiles());
        copy.setDefaultProfiles(application.getDefaultProfiles());
        copy.setConversionService(application.getConversionService());
        ConfigurationPropertySources.attach(copy);
        return copy;
    }

    /** Jasypt fails only when a value is read. */
    private String readableValue(ConfigurationPropertyName name, List<ConfigurationPropertySource> sources) {
        try {
            return effectiveValue(name, sources);
        } catch (RuntimeException failure) {
            unreadable.put(name, FailureDescriptions.origin(failure));
            return "unreadable";
        }
    }

    /** Boot takes a whole list from one source, so an element also changes when it moves to another source. */
    private String effectiveValue(ConfigurationPropertyName name, List<ConfigurationPropertySource> sources) {
        boolean isInList = IntStream.range(0, name.getNumberOfElements()).anyMatch(name::isNumericIndex);
        for (ConfigurationPropertySource source : sources) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                return (isInList ? nameOf(source) + ":" : "") + resolve(String.valueOf(property.getValue()));
            }
        }
        return "";
    }

    private static String nameOf(ConfigurationPropertySource source) {
        return source.getUnderlyingSource() instanceof PropertySource<?> named ? named.getName() : "";
    }

    /** The properties that their source fails to return, with the reason. */
    Map<ConfigurationPropertyName, String> unreadable() {
        return unreadable;
    }

    Map<String, String> imported() {
        return imported;
    }

    Map<String, Object> decrypted() {
        return decrypted;
    }

    /** Returns the name of the first source that has a property, unless an import precedes it. */
    Optional<String> sourceBeforeImports(String name) {
        return environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .takeWhile(source -> KvPropertySource.behind(source).isEmpty())
                .filter(source -> source.containsProperty(name))
                .map(PropertySource::getName)
                .findFirst();
    }

    ConfigurableEnvironment environment() {
        return environment;
    }

    /** Resolves placeholders as far as possible, for comparison with another snapshot. */
    String resolve(String text) {
        try {
            return repeatable.resolvePlaceholders(text);
        } catch (RuntimeException circularOrUnreadable) {
            // Differs from the resolved text, so a bean that uses it is checked and reports the failure.
            return "unresolved " + text;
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
