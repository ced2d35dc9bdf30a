package io.ratiskv.spring;

import io.ratiskv.protocol.compat.Surface;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.ClassUtils;

class StarterCompatibilityTest {
    @Test
    void the_starter_binds_every_released_property() throws IOException {
        Surface properties = new Surface("properties");
        add(
                properties,
                KvProperties.class.getAnnotation(ConfigurationProperties.class).prefix(),
                KvProperties.class);

        properties.assertCompatible();
    }

    /** These meters exist only in an application with a cluster, so their names come from the source. */
    @Test
    void the_starter_has_every_released_meter() throws IOException {
        Surface meters = new Surface("meters");
        Surface.literals("io/ratiskv/spring", "ratis\\.kv\\.[a-z.]+").forEach(meters::add);

        meters.assertCompatible();
    }

    private static void add(Surface properties, String name, Type type) {
        if (type instanceof ParameterizedType generic && generic.getRawType().equals(Map.class)) {
            add(properties, name + ".*", generic.getActualTypeArguments()[1]);
        } else if (type instanceof ParameterizedType list) {
            add(properties, name + "[]", list.getActualTypeArguments()[0]);
        } else if (type instanceof Class<?> group && group.isRecord()) {
            for (RecordComponent component : group.getRecordComponents()) {
                String word = component.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
                add(properties, name + "." + word, component.getGenericType());
            }
        } else if (type instanceof Class<?> choice && choice.isEnum()) {
            Stream.of(choice.getEnumConstants()).forEach(constant -> properties.add(name + " accepts " + constant));
        } else {
            properties.add(name + " accepts "
                    + ClassUtils.resolvePrimitiveIfNecessary((Class<?>) type).getSimpleName());
        }
    }
}
