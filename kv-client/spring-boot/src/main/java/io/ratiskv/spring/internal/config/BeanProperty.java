package io.ratiskv.spring.internal.config;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The accessors of one property of a properties bean. Like Boot's binder, and unlike {@code java.beans}, it accepts
 * relaxed names, package-private methods and fluent setters.
 */
record BeanProperty(
        @Nullable Method getter,
        List<Method> setters,
        @Nullable Field field) {

    /** @param element the last element of the property's name, in uniform format */
    static BeanProperty of(Class<?> type, String element) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(type, fields::add, candidate -> {
            Name renamed = candidate.getAnnotation(Name.class);
            return uniform(renamed == null ? candidate.getName() : renamed.value())
                    .equals(element);
        });
        Field field = fields.isEmpty() ? null : fields.get(0);
        String name = field == null ? element : uniform(field.getName());
        List<Method> getters = methods(type, "get" + name, 0);
        getters = getters.isEmpty() ? methods(type, "is" + name, 0) : getters;
        return new BeanProperty(getters.isEmpty() ? null : getters.get(0), methods(type, "set" + name, 1), field);
    }

    private static List<Method> methods(Class<?> type, String name, int parameters) {
        return Arrays.stream(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
                .filter(method -> method.getParameterCount() == parameters
                        && (method.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) == 0
                        && uniform(method.getName()).equals(name))
                .toList();
    }

    static String uniform(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    /** Whether the binder knows it. */
    boolean exists() {
        return getter != null || isWritable();
    }

    boolean isReadable() {
        return getter != null || field != null;
    }

    boolean isWritable() {
        return !setters.isEmpty();
    }

    /**
     * The value as a setter would take it. That is the field's value if there is a setter: a getter may substitute a
     * default or derive its result from other properties.
     */
    @Nullable
    Object read(Object bean) {
        if (field != null && (getter == null || accepts(field.getType())) && field.trySetAccessible()) {
            return ReflectionUtils.getField(field, bean);
        }
        if (getter == null) {
            return null;
        }
        ReflectionUtils.makeAccessible(getter);
        return ReflectionUtils.invokeMethod(getter, bean);
    }

    private boolean accepts(Class<?> type) {
        return setters.stream().anyMatch(setter -> ClassUtils.isAssignable(setter.getParameterTypes()[0], type));
    }

    /** @throws RuntimeException if no setter takes the value, or the setter refuses it */
    void write(Object bean, @Nullable Object value) {
        Method setter = setters.stream()
                .filter(method -> ClassUtils.isAssignableValue(method.getParameterTypes()[0], value))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no setter takes the value"));
        ReflectionUtils.makeAccessible(setter);
        ReflectionUtils.invokeMethod(setter, bean, new Object[] {value});
    }
}
