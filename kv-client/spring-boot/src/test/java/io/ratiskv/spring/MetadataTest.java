package io.ratiskv.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

class MetadataTest {
    /** The property has no default of its own, but the library that it configures has this one. */
    private static final String LIBRARY_DEFAULT = "kv_outbox";

    @Test
    void the_configuration_metadata_lists_exactly_the_bound_properties_with_their_types_and_defaults()
            throws IOException {
        List<String> bound = bound("ratis-kv.", KvProperties.class);
        // It is accepted, but selects nothing.
        bound.removeIf(property -> property.startsWith("ratis-kv.sync.outboxes.*.require-binding"));

        assertThat(Metadata.properties())
                .filteredOn(property -> property.name().startsWith("ratis-kv."))
                .map(property -> describe(
                        property.name(),
                        property.type(),
                        property.defaultValue().replace(LIBRARY_DEFAULT, "")))
                .containsExactlyInAnyOrderElementsOf(bound);
    }

    private static List<String> bound(String prefix, Class<?> type) {
        List<String> properties = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            String name =
                    prefix + component.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
            if (component.getType().isRecord()) {
                properties.addAll(bound(name + ".", component.getType()));
                continue;
            }
            String typeName = component.getType().isPrimitive()
                    ? ClassUtils.resolvePrimitiveIfNecessary(component.getType())
                            .getName()
                    : component.getGenericType().getTypeName().replace(" ", "");
            properties.add(describe(name, typeName, defaultValue(component)));
            Class<?> value = ResolvableType.forType(component.getGenericType())
                    .asMap()
                    .getGeneric(1)
                    .toClass();
            if (value.isRecord()) {
                properties.addAll(bound(name + ".*.", value));
            }
        }
        return properties;
    }

    /** The annotation is retained only on the parameter of the canonical constructor. */
    private static String defaultValue(RecordComponent component) {
        Class<?> record = component.getDeclaringRecord();
        int index = Stream.of(record.getRecordComponents())
                .map(RecordComponent::getName)
                .toList()
                .indexOf(component.getName());
        DefaultValue annotation = BeanUtils.getResolvableConstructor(record)
                .getParameters()[index]
                .getAnnotation(DefaultValue.class);
        return annotation == null ? "" : String.join(",", annotation.value());
    }

    private static String describe(String name, String type, String defaultValue) {
        return name + ": " + type + " = " + defaultValue.toLowerCase(Locale.ROOT);
    }
}
