package io.ratiskv.spring.internal.config;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Transfers the changed properties from a validated copy to the running bean: all of them or, if the bean refuses one,
 * none. Properties that did not change are not touched, unless the bean has initialization callbacks. These never run
 * twice on one object: the running bean takes the fields of the copy, on which they have run once.
 */
final class BeanUpdate {
    private static final String READING = "reading its properties";

    private final PropertiesBean bean;
    private final BeanCopies.Copy copy;
    private final Set<ConfigurationPropertyName> changed;
    private final Set<ConfigurationPropertyName> random;
    private final Deque<Step> steps = new ArrayDeque<>();
    private String doing = READING;

    private record Step(ConfigurationPropertyName name, Runnable apply, Runnable undo) {}

    /** The running bean cannot take the change, and has its old values. The message contains no values. */
    static final class RestartRequiredException extends Exception {
        private static final long serialVersionUID = 1;

        RestartRequiredException(String reason, @Nullable Throwable cause) {
            super(reason, cause);
        }
    }

    /** @param random the properties that get another value each time they are bound */
    BeanUpdate(
            PropertiesBean bean,
            BeanCopies.Copy copy,
            Set<ConfigurationPropertyName> changed,
            Set<ConfigurationPropertyName> random) {
        this.random = random;
        this.bean = bean;
        this.copy = copy;
        this.changed = changed;
    }

    void applyTo(Object running) throws RestartRequiredException {
        Deque<Step> applied = new ArrayDeque<>();
        try {
            if (isContainer(running)) {
                planContents(bean.prefix(), running, copy.instance());
            } else {
                planProperties(bean.prefix(), running, copy.instance());
            }
            runSteps(applied);
            if (bean.hasInitialization() && !bean.isResource() && !isContainer(running)) {
                planFields(bean.prefix(), running, copy.instance(), Collections.newSetFromMap(new IdentityHashMap<>()));
                runSteps(applied);
            }
        } catch (RuntimeException refused) {
            String reason = doing + " failed with " + FailureDescriptions.origin(refused);
            for (Step step : applied) {
                try {
                    step.undo().run();
                } catch (RuntimeException stuck) {
                    refused.addSuppressed(stuck);
                    reason += "; " + step.name() + " could not be reset";
                }
            }
            throw new RestartRequiredException(reason, refused);
        }
    }

    private void runSteps(Deque<Step> applied) {
        for (Step step = steps.poll(); step != null; step = steps.poll()) {
            doing = "setting " + step.name();
            step.apply().run();
            applied.push(step);
        }
        doing = READING;
    }

    private void planFields(ConfigurationPropertyName parent, Object running, Object wanted, Set<Object> visited) {
        if (visited.add(running) && running.getClass() == wanted.getClass()) {
            ReflectionUtils.doWithFields(
                    ClassUtils.getUserClass(running),
                    field -> planField(parent, field, running, wanted, visited),
                    field -> !Modifier.isStatic(field.getModifiers())
                            && !field.isSynthetic()
                            && field.trySetAccessible());
        }
    }

    private void planField(
            ConfigurationPropertyName parent, Field field, Object running, Object wanted, Set<Object> visited) {
        String element = BeanProperty.uniform(field.getName());
        ConfigurationPropertyName name = parent.append(element);
        Object before = ReflectionUtils.getField(field, running);
        Object after = ReflectionUtils.getField(field, wanted);
        // The copy's context and environment are temporary.
        if (Objects.deepEquals(before, after)
                || after instanceof BeanFactory
                || after instanceof Environment
                || (random.contains(name) && !changed.contains(name))) {
            return;
        }
        BeanProperty property = BeanProperty.of(running.getClass(), element);
        if (before != null && after != null && isNestedProperties(name, property, before, after)) {
            planFields(name, before, after, visited);
        } else if (!Modifier.isFinal(field.getModifiers())) {
            steps.add(new Step(
                    name,
                    () -> ReflectionUtils.setField(field, running, after),
                    () -> ReflectionUtils.setField(field, running, before)));
        } else if (before != null && after != null && isContainer(before)) {
            planContents(name, before, after);
        }
    }

    /**
     * Distinguishes a group of properties from an object that the initialization has created, such as a compiled
     * pattern.
     */
    private boolean isNestedProperties(
            ConfigurationPropertyName name, BeanProperty property, Object before, Object after) {
        return property.exists()
                && isUpdatedInPlace(property, before, after)
                && (before.getClass().isMemberClass()
                        || Stream.concat(changed.stream(), copy.bound().keySet().stream())
                                .anyMatch(name::isAncestorOf))
                && !(before instanceof Record || before instanceof Enum<?>);
    }

    private void planProperties(ConfigurationPropertyName parent, Object running, Object wanted)
            throws RestartRequiredException {
        int depth = parent.getNumberOfElements();
        Set<ConfigurationPropertyName> children = new TreeSet<>();
        changed.stream().filter(parent::isAncestorOf).forEach(name -> children.add(name.chop(depth + 1)));
        for (ConfigurationPropertyName name : children) {
            BeanProperty property = BeanProperty.of(running.getClass(), name.getElement(depth, Form.UNIFORM));
            if (property.exists()) {
                planProperty(name, property, running, wanted);
            }
        }
    }

    private void planProperty(ConfigurationPropertyName name, BeanProperty property, Object running, Object wanted)
            throws RestartRequiredException {
        boolean isBound = copy.bound().containsKey(name);
        boolean isScalar = changed.stream().noneMatch(name::isAncestorOf);
        // The copy of a resource lacks what its factory method sets: its defaults and containers are not those of a
        // restart.
        if (bean.isResource() ? !(isBound && isScalar) : !(isBound || property.isReadable())) {
            throw new RestartRequiredException("the value that " + name + " would have is not known", null);
        }
        Object before = property.read(running);
        Object after = property.read(wanted);
        if (before != null && after != null && !isScalar && isUpdatedInPlace(property, before, after)) {
            planProperties(name, before, after);
        } else if (property.isWritable()) {
            Object argument = isBound ? copy.bound().get(name) : after;
            Object contentsBefore = contentsOf(before);
            steps.add(new Step(
                    name,
                    () -> write(property, running, argument, contentsOf(after)),
                    () -> write(property, running, before, contentsBefore)));
        } else if (before != null && after != null && isContainer(before)) {
            planContents(name, before, after);
        } else if (before == null ? after != null : !before.equals(after)) {
            throw new RestartRequiredException(name + " has no setter", null);
        }
    }

    /** A nested object keeps its identity if it is mutable, because other beans may hold it. */
    private static boolean isUpdatedInPlace(BeanProperty property, Object before, Object after) {
        Class<?> type = before.getClass();
        if (isContainer(before) || type.isArray() || type != after.getClass()) {
            return false;
        }
        return !property.isWritable()
                || Arrays.stream(type.getDeclaredConstructors())
                        .anyMatch(constructor -> constructor.getParameterCount() == 0);
    }

    private void planContents(ConfigurationPropertyName name, Object running, Object wanted) {
        Object before = contentsOf(running);
        steps.add(new Step(
                name, () -> replaceContents(running, contentsOf(wanted)), () -> replaceContents(running, before)));
    }

    /** Some setters add to the existing container instead of replacing it, which would keep deleted entries. */
    private static void write(
            BeanProperty property, Object running, @Nullable Object value, @Nullable Object expectedContents) {
        property.write(running, value);
        Object result = expectedContents == null ? null : property.read(running);
        if (result != null && expectedContents != null && size(result) > size(expectedContents)) {
            replaceContents(result, expectedContents);
        }
    }

    private static boolean isContainer(Object value) {
        return value instanceof Map || value instanceof Collection;
    }

    private static int size(Object container) {
        return container instanceof Map<?, ?> map
                ? map.size()
                : container instanceof Collection<?> collection ? collection.size() : 0;
    }

    /** A shallow copy of a map or collection; null for other values. */
    private static @Nullable Object contentsOf(@Nullable Object value) {
        return value instanceof Map<?, ?> map
                ? new LinkedHashMap<>(map)
                : value instanceof Collection<?> collection ? new ArrayList<>(collection) : null;
    }

    /** Never empties the container first: other threads are reading it. */
    @SuppressWarnings("unchecked") // Both containers belong to the same property.
    private static void replaceContents(Object container, @Nullable Object contents) {
        if (container instanceof Map<?, ?> && contents instanceof Map<?, ?> entries) {
            Map<Object, Object> map = (Map<Object, Object>) container;
            map.putAll(entries);
            map.keySet().retainAll(entries.keySet());
        } else if (container instanceof List<?> && contents instanceof List<?> elements) {
            List<Object> list = (List<Object>) container;
            int common = Math.min(list.size(), elements.size());
            for (int i = 0; i < common; i++) {
                list.set(i, elements.get(i));
            }
            list.subList(common, list.size()).clear();
            list.addAll(elements.subList(common, elements.size()));
        } else if (container instanceof Collection<?> && contents instanceof List<?> elements) {
            Collection<Object> collection = (Collection<Object>) container;
            elements.stream().filter(element -> !collection.contains(element)).forEach(collection::add);
            collection.retainAll(elements);
        }
    }
}
