package io.ratiskv.spring.internal.config;

import io.ratiskv.client.KeyValue;
import io.ratiskv.spring.KvProperties.ConsulFormat;
import io.ratiskv.spring.KvSetupException;
import java.io.IOException;
import java.io.StringReader;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Converts the keys of an import to properties. */
final class KeyLayout {
    /** Spring Cloud Consul keeps a whole document in this key. */
    private static final String DOCUMENT = "data";

    private KeyLayout() {}

    /**
     * Keeps the order of the keys, which is the order of the entries in a bound map.
     *
     * @throws KvSetupException if a document is invalid; it contains no values
     */
    static Map<String, String> valuesOf(String prefix, Collection<KeyValue> entries, @Nullable ConsulFormat format) {
        Map<String, String> values = new LinkedHashMap<>();
        for (KeyValue entry : entries) {
            String name = entry.keyText().substring(prefix.length());
            if (format == null || (format != ConsulFormat.KEY_VALUE && !name.equals(DOCUMENT))) {
                values.put(name, entry.valueText());
            } else if (format == ConsulFormat.KEY_VALUE) {
                // Consul has a key for each folder.
                if (!entry.keyText().endsWith("/")) {
                    values.put(name.replace('/', '.'), entry.valueText());
                }
            } else {
                try {
                    parse(entry, format, values);
                } catch (IOException | RuntimeException invalid) {
                    throw new KvSetupException(
                            "key " + entry.keyText() + " is not in the format " + format + " ("
                                    + FailureDescriptions.origin(invalid) + ")",
                            "Correct its value, or ratis-kv.consul-format.",
                            null);
                }
            }
        }
        return Collections.unmodifiableMap(values);
    }

    private static void parse(KeyValue entry, ConsulFormat format, Map<String, String> values) throws IOException {
        if (format == ConsulFormat.PROPERTIES) {
            Properties properties = new Properties();
            properties.load(new StringReader(entry.valueText().replaceFirst("^\uFEFF", "")));
            new TreeSet<>(properties.stringPropertyNames())
                    .forEach(name -> values.put(name, properties.getProperty(name)));
            return;
        }
        for (PropertySource<?> document : new YamlPropertySourceLoader()
                .load(DOCUMENT, new ByteArrayResource(entry.value().toArray()))) {
            ((Map<?, ?>) document.getSource()).forEach((name, value) -> values.put(name.toString(), value.toString()));
        }
    }

    /** Returns a name that binds to no property, but would in one of Consul's formats. */
    static Optional<String> nameOfConsul(Map<String, String> values) {
        return values.entrySet().stream()
                .filter(entry -> entry.getKey().matches("[^/\\[.]+/.+")
                        || (entry.getKey().equals(DOCUMENT) && entry.getValue().matches("(?s).*(=|:\\s).*")))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
