package io.ratiskv.spring.internal.config;

import io.ratiskv.spring.KvProperties;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * The properties of one import. Libraries such as Jasypt replace it in the environment with a wrapper that converts its
 * values, so it is found, and other values are tried, by reading through whatever source is there. Thread-safe.
 */
final class KvPropertySource extends EnumerablePropertySource<String> {
    /** A property that is not listed, and whose value is a new {@link Answer} each time. */
    private static final String PROBE = "ratis-kv-internal.import";

    /** The values that this thread is trying, by prefix. */
    private static final ThreadLocal<Map<String, Map<String, String>>> TRIED = new ThreadLocal<>();

    private final KvProperties connection;
    private volatile Map<String, String> values;
    private volatile long revision;

    private record Answer(KvPropertySource source, Object unique) {}

    /** @param revision at which the values were read; 0 if the cluster was unreachable */
    KvPropertySource(String prefix, KvProperties connection, Map<String, String> values, long revision) {
        super(KvConfigLocationResolver.SCHEME + prefix, prefix);
        this.connection = connection;
        this.values = values;
        this.revision = revision;
    }

    /** The imports of an application whose changes it can see, highest precedence first. */
    static List<KvPropertySource> in(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .flatMap(source -> behind(source).stream())
                .distinct()
                .toList();
    }

    /** The imports that a source reads. One that has copied or cached their values reads none. */
    static List<KvPropertySource> behind(PropertySource<?> source) {
        if (source instanceof CompositePropertySource composite) {
            return composite.getPropertySources().stream()
                    .flatMap(part -> behind(part).stream())
                    .toList();
        }
        return !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)
                        && source.getProperty(PROBE) instanceof Answer answer
                        && !answer.equals(source.getProperty(PROBE))
                ? List.of(answer.source())
                : List.of();
    }

    /** Returns what a source would be if the imports had these values, by prefix. */
    static PropertySource<?> view(PropertySource<?> source, Map<String, Map<String, String>> imports) {
        if (!(source instanceof EnumerablePropertySource<?> enumerable)) {
            PropertySource<?> wrapper = source;
            return new PropertySource<Object>(source.getName(), source) {
                @Override
                public @Nullable Object getProperty(String property) {
                    return trying(imports, () -> wrapper.getProperty(property));
                }
            };
        }
        String[] names = trying(imports, enumerable::getPropertyNames);
        return new EnumerablePropertySource<Object>(source.getName(), source) {
            @Override
            public String[] getPropertyNames() {
                return names.clone();
            }

            @Override
            public @Nullable Object getProperty(String property) {
                return trying(imports, () -> enumerable.getProperty(property));
            }
        };
    }

    private static <T extends @Nullable Object> T trying(Map<String, Map<String, String>> imports, Supplier<T> read) {
        TRIED.set(imports);
        try {
            return read.get();
        } finally {
            TRIED.remove();
        }
    }

    String prefix() {
        return getSource();
    }

    /** The properties with which the import connected to the cluster. */
    KvProperties connection() {
        return connection;
    }

    Map<String, String> values() {
        Map<String, Map<String, String>> tried = TRIED.get();
        return tried == null ? values : tried.getOrDefault(prefix(), values);
    }

    long revision() {
        return revision;
    }

    void replace(Map<String, String> newValues, long newRevision) {
        values = newValues;
        revision = newRevision;
    }

    @Override
    public String[] getPropertyNames() {
        return values().keySet().toArray(String[]::new);
    }

    @Override
    public @Nullable Object getProperty(String property) {
        return property.equals(PROBE) ? new Answer(this, new Object()) : values().get(property);
    }
}
