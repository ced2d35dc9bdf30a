package io.ratiskv.junit;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the clusters in the static fields of a test class, of its superclasses and of its enclosing classes. */
final class TestClusters {
    static final String ENDPOINTS = "ratis-kv.endpoints";

    private TestClusters() {}

    /** The clusters of the nearest class that has any. A field that is still null does not count. */
    static List<KvCluster> of(Class<?> testClass) {
        return fieldsByClass(testClass).stream()
                .map(fields -> fields.stream()
                        .flatMap(field -> Stream.ofNullable(valueOf(field)))
                        .toList())
                .filter(clusters -> !clusters.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    static boolean isDeclaredBy(Class<?> testClass) {
        return fieldsByClass(testClass).stream().anyMatch(fields -> !fields.isEmpty());
    }

    private static List<List<Field>> fieldsByClass(Class<?> testClass) {
        List<List<Field>> all = new ArrayList<>();
        for (Class<?> around = testClass; around != null; around = around.getEnclosingClass()) {
            for (Class<?> type = around; type != null; type = type.getSuperclass()) {
                all.add(Arrays.stream(type.getDeclaredFields())
                        .filter(field -> field.getType() == KvCluster.class && Modifier.isStatic(field.getModifiers()))
                        .toList());
            }
        }
        return all;
    }

    private static @Nullable KvCluster valueOf(Field field) {
        try {
            field.setAccessible(true);
            return (KvCluster) field.get(null);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " cannot be read", e);
        }
    }
}
