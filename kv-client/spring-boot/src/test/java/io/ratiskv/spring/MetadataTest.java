package io.ratiskv.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MetadataTest {
    private static final Pattern NAME = Pattern.compile("\"name\": \"(ratis-kv\\.[a-z.-]+)\",\\s+\"type\"");

    @Test
    void the_configuration_metadata_lists_exactly_the_bound_properties() throws IOException {
        Set<String> properties = new TreeSet<>();
        add(KvProperties.class, "ratis-kv.", properties);

        try (InputStream in = KvProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            String metadata = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            Set<String> known = NAME.matcher(metadata)
                    .results()
                    .map(found -> found.group(1))
                    .collect(Collectors.toCollection(TreeSet::new));
            assertThat(known).isEqualTo(properties);
        }
    }

    private static void add(Class<?> type, String prefix, Set<String> properties) {
        for (RecordComponent component : type.getRecordComponents()) {
            String name =
                    prefix + component.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
            if (component.getType().isRecord()) {
                add(component.getType(), name + ".", properties);
            } else {
                properties.add(name);
            }
        }
    }
}
