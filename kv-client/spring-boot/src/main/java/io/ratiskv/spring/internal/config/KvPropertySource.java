package io.ratiskv.spring.internal.config;

import io.ratiskv.client.KeyValue;
import io.ratiskv.spring.KvProperties;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;

/** The properties of one import: a key without the prefix is the name of a property. Thread-safe. */
final class KvPropertySource extends EnumerablePropertySource<String> {
    private final KvProperties connection;
    private volatile Map<String, String> values;
    private volatile long revision;

    /** @param revision at which the values were read; 0 if the cluster was unreachable */
    KvPropertySource(String prefix, KvProperties connection, Map<String, String> values, long revision) {
        super(KvConfigLocationResolver.SCHEME + prefix, prefix);
        this.connection = connection;
        this.values = values;
        this.revision = revision;
    }

    /** The imports of an application, highest precedence first. */
    static List<KvPropertySource> in(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(KvPropertySource.class::isInstance)
                .map(KvPropertySource.class::cast)
                .toList();
    }

    /** Keeps the order of the keys, which is the order of the entries in a bound map. */
    static Map<String, String> valuesOf(String prefix, Collection<KeyValue> entries) {
        Map<String, String> all = new LinkedHashMap<>();
        entries.forEach(entry -> all.put(entry.keyText().substring(prefix.length()), entry.valueText()));
        return Collections.unmodifiableMap(all);
    }

    String prefix() {
        return getSource();
    }

    /** The properties with which the import connected to the cluster. */
    KvProperties connection() {
        return connection;
    }

    Map<String, String> values() {
        return values;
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
        return values.keySet().toArray(String[]::new);
    }

    @Override
    public @Nullable Object getProperty(String property) {
        return values.get(property);
    }
}
