package io.ratiskv.spring.internal.config;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Checks a change against the application's {@code @Value} annotations, and tracks which singletons hold an outdated
 * value.
 */
final class ValueInjections {
    private static final Logger LOG = LoggerFactory.getLogger(ValueInjections.class);

    private final ConfigurableListableBeanFactory beans;
    private final List<Injection> injections = new ArrayList<>();

    /** What singletons received, recorded before the first change after their creation. */
    private final Map<Injection, String> injected = new HashMap<>();

    /** @param member the field or parameter, for messages: the expression may have a secret as its default */
    private record Injection(String bean, String member, String expression, TypeDescriptor type) {}

    ValueInjections(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        for (String name : PropertiesBean.definedNames(beans)) {
            try {
                scan(name);
            } catch (LinkageError | IllegalStateException optionalDependency) {
                LOG.debug("The members of bean '{}' cannot be inspected", name, optionalDependency);
            }
        }
    }

    private void scan(String bean) {
        Class<?> declared = beans.getType(bean, false);
        Method factory = beans.getMergedBeanDefinition(bean) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
        if (factory != null) {
            scanParameters(bean, factory);
        }
        if (declared == null) {
            return;
        }
        Class<?> type = ClassUtils.getUserClass(declared);
        Constructor<?>[] constructors = type.getDeclaredConstructors();
        for (Constructor<?> constructor : constructors) {
            if (factory == null && (constructors.length == 1 || constructor.isAnnotationPresent(Autowired.class))) {
                scanParameters(bean, constructor);
            }
        }
        ReflectionUtils.doWithFields(type, field -> add(bean, field.getName(), field, () -> new TypeDescriptor(field)));
        ReflectionUtils.doWithMethods(type, method -> {
            if (method.isAnnotationPresent(Autowired.class)) {
                scanParameters(bean, method);
            } else if (method.getParameterCount() == 1) {
                add(bean, method.getName(), method, () -> new TypeDescriptor(new MethodParameter(method, 0)));
            }
        });
    }

    private void scanParameters(String bean, Executable executable) {
        for (var parameter : executable.getParameters()) {
            add(
                    bean,
                    parameter.getName(),
                    parameter,
                    () -> new TypeDescriptor(MethodParameter.forParameter(parameter)));
        }
    }

    private void add(String bean, String member, AnnotatedElement element, Supplier<TypeDescriptor> type) {
        Value value = element.getAnnotations().length == 0
                ? null
                : AnnotatedElementUtils.getMergedAnnotation(element, Value.class);
        if (value != null) {
            injections.add(new Injection(bean, member, value.value(), type.get()));
        }
    }

    /** Why a restart would fail: one description for each injection that the change breaks. */
    List<String> problems(EnvironmentSnapshot before, EnvironmentSnapshot after) {
        List<String> problems = new ArrayList<>();
        for (Injection injection : injections) {
            if (!before.resolve(injection.expression()).equals(after.resolve(injection.expression()))) {
                String problem = problem(injection, after);
                if (problem != null && problem(injection, before) == null) {
                    problems.add("bean '" + injection.bean() + "': @Value " + injection.member() + " " + problem);
                }
            }
        }
        return problems;
    }

    /** SpEL is not evaluated, because it may call beans. */
    private @Nullable String problem(Injection injection, EnvironmentSnapshot snapshot) {
        String text;
        try {
            text = snapshot.environment().resolveRequiredPlaceholders(injection.expression());
        } catch (RuntimeException unresolvable) {
            return "has a placeholder that cannot be resolved";
        }
        try {
            if (!text.contains("#{")) {
                beans.getTypeConverter()
                        .convertIfNecessary(text, injection.type().getType(), injection.type());
            }
            return null;
        } catch (RuntimeException invalid) {
            return "is not a valid " + injection.type().getType().getSimpleName();
        }
    }

    /** Records an applied change. Returns the singletons that now hold an outdated value, with the reason. */
    Map<String, String> outdated(EnvironmentSnapshot before, EnvironmentSnapshot after) {
        Map<String, String> outdated = new TreeMap<>();
        for (Injection injection : injections) {
            if (beans.containsSingleton(injection.bean())) {
                String held = injected.computeIfAbsent(injection, first -> before.resolve(first.expression()));
                if (!held.equals(after.resolve(injection.expression()))) {
                    outdated.put(injection.bean(), "@Value " + injection.member() + " is injected only once");
                }
            }
        }
        return outdated;
    }
}
