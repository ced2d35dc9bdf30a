package io.ratiskv.spring.internal.config;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.Lifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * A bean with {@code @ConfigurationProperties}.
 *
 * @param instance the singleton without its proxies and wrappers; null if it was not created yet, or has another scope
 */
record PropertiesBean(
        String name,
        RootBeanDefinition definition,
        Class<?> type,
        ConfigurationPropertyName prefix,
        @Nullable Object instance) {

    /** Creates no bean. */
    static List<PropertiesBean> in(ConfigurableListableBeanFactory beans) {
        List<PropertiesBean> found = new ArrayList<>();
        for (String name : definedNames(beans)) {
            Object instance = unwrapped(withoutProxies(beans.getSingleton(name)), beans.getMergedBeanDefinition(name));
            Class<?> type = instance != null ? instance.getClass() : beans.getType(name, false);
            if (type == null || !(beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)) {
                continue;
            }
            ConfigurationProperties annotation = annotation(definition.getResolvedFactoryMethod(), type);
            if (annotation != null) {
                found.add(new PropertiesBean(
                        name, definition, type, ConfigurationPropertyName.of(annotation.prefix()), instance));
            }
        }
        return found;
    }

    /** The names of all beans with a definition. A scoped proxy is represented by its target. */
    static List<String> definedNames(ConfigurableListableBeanFactory beans) {
        return Arrays.stream(beans.getBeanDefinitionNames())
                .filter(name -> !beans.getBeanDefinition(name).isAbstract())
                .filter(name -> !beans.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name)))
                .toList();
    }

    private static @Nullable ConfigurationProperties annotation(@Nullable Method factory, Class<?> type) {
        ConfigurationProperties onMethod = factory == null
                ? null
                : AnnotatedElementUtils.findMergedAnnotation(factory, ConfigurationProperties.class);
        return onMethod != null
                ? onMethod
                : AnnotatedElementUtils.findMergedAnnotation(type, ConfigurationProperties.class);
    }

    private static @Nullable Object withoutProxies(@Nullable Object bean) {
        Object target = bean == null ? null : AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : withoutProxies(target);
    }

    /**
     * The pool that the bean's factory method returned, if a post-processor has wrapped it, as for global transactions.
     */
    private static @Nullable Object unwrapped(@Nullable Object bean, BeanDefinition definition) {
        Method factory = definition instanceof RootBeanDefinition root ? root.getResolvedFactoryMethod() : null;
        if (factory == null || !(bean instanceof DataSource wrapper)) {
            return bean;
        }
        Class<?> declared = factory.getReturnType();
        try {
            return !declared.isInstance(bean) && wrapper.isWrapperFor(declared) ? wrapper.unwrap(declared) : bean;
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot unwrap the " + declared.getName() + " of " + factory.getName(), e);
        }
    }

    /** Whether it is a record, or another class that is bound through its constructor. */
    boolean isImmutable() {
        return isImmutable(definition);
    }

    static boolean isImmutable(BeanDefinition definition) {
        return definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
    }

    /**
     * Whether it must be closed or stopped, as a connection pool must. A second instance of such a bean is never
     * started.
     */
    boolean isResource() {
        List<String> destroyMethods =
                Arrays.asList(Objects.requireNonNullElse(definition.getDestroyMethodNames(), new String[0]));
        if (destroyMethods.contains(AbstractBeanDefinition.INFER_METHOD)) {
            destroyMethods = List.of("close", "shutdown");
        }
        return AutoCloseable.class.isAssignableFrom(type)
                || DisposableBean.class.isAssignableFrom(type)
                || Lifecycle.class.isAssignableFrom(type)
                || destroyMethods.stream().anyMatch(method -> ReflectionUtils.findMethod(type, method) != null)
                || hasMethodWith("jakarta.annotation.PreDestroy");
    }

    /** Whether it has initialization callbacks, which may derive state from its properties. */
    boolean hasInitialization() {
        return InitializingBean.class.isAssignableFrom(type)
                || StringUtils.hasText(definition.getInitMethodName())
                || hasMethodWith("jakarta.annotation.PostConstruct");
    }

    private boolean hasMethodWith(String annotation) {
        return Arrays.stream(ReflectionUtils.getAllDeclaredMethods(ClassUtils.getUserClass(type)))
                .anyMatch(method -> MergedAnnotations.from(method).isPresent(annotation));
    }
}
