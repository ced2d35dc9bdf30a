package io.ratiskv.spring.internal.sync;

import io.ratiskv.spring.KvReadYourWrites;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.web.context.reactive.ReactiveWebApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Checks each {@link WaitingMethod} when its bean is created. It is also active in an application without sets. */
final class WaitingChecks implements BeanPostProcessor {
    private final ApplicationContext context;
    private final Set<Class<?>> checked = ConcurrentHashMap.newKeySet();

    WaitingChecks(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
        if (!checked.contains(type) && AnnotationUtils.isCandidateClass(type, KvReadYourWrites.class)) {
            ReflectionUtils.doWithMethods(
                    type,
                    method -> WaitingMethod.find(method, type).ifPresent(this::check),
                    ReflectionUtils.USER_DECLARED_METHODS);
            checked.add(type);
        }
        return bean;
    }

    private void check(WaitingMethod method) {
        method.check(
                context.getEnvironment(),
                SyncConfiguration.properties(context.getEnvironment())
                        .followSets()
                        .keySet(),
                context instanceof ReactiveWebApplicationContext);
    }
}
