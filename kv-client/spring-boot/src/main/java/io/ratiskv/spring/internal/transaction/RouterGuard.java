package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.internal.frameworks.FrameworkName;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.NotPreparableException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/**
 * Spring keeps the first connection of a {@code DataSource} until its transaction ends. In a global transaction, a bean that
 * routes between registered databases would therefore send the statements for a second database to the first.
 */
final class RouterGuard implements BeanPostProcessor {
    private final CurrentGlobalTransaction current;

    RouterGuard(CurrentGlobalTransaction current) {
        this.current = current;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Method route =
                bean instanceof DataSource ? FrameworkName.ROUTE.method(bean).orElse(null) : null;
        if (route == null) {
            guardTarget(bean, name);
            return bean;
        }
        ProxyFactory proxy = new ProxyFactory(bean);
        proxy.setProxyTargetClass(!Modifier.isFinal(bean.getClass().getModifiers()));
        proxy.addAdvice((MethodInterceptor) call -> {
            Object result = call.proceed();
            return result instanceof Connection connection && current.get().isPresent()
                    ? guarded(connection, bean, route, name)
                    : result;
        });
        return proxy.getProxy(bean.getClass().getClassLoader());
    }

    /** A router that is wrapped, as in a {@code LazyConnectionDataSourceProxy}, need not be a bean. */
    private void guardTarget(Object wrapper, String name) {
        Method setter = wrapper instanceof DataSource
                ? FrameworkName.SET_DELEGATE.method(wrapper, DataSource.class).orElse(null)
                : null;
        if (setter != null) {
            FrameworkName.DELEGATE
                    .call(wrapper)
                    .filter(target -> !AopUtils.isAopProxy(target))
                    .ifPresent(target -> ReflectionUtils.invokeMethod(
                            setter, wrapper, postProcessAfterInitialization(target, name)));
        }
    }

    private Object guarded(Connection connection, Object router, Method route, String name) {
        Object target = ReflectionUtils.invokeMethod(route, router);
        ProxyFactory proxy = new ProxyFactory(connection);
        proxy.addAdvice((MethodInterceptor) call -> {
            Optional<GlobalTransaction> global = current.get();
            if (global.isPresent()
                    && Statement.class.isAssignableFrom(call.getMethod().getReturnType())
                    && !Objects.equals(target, ReflectionUtils.invokeMethod(route, router))) {
                String reason =
                        "the DataSource '" + name + "' now routes to another database, but Spring keeps its first"
                                + " connection for the whole transaction: use the DataSource of each database directly";
                global.get().rollBack(reason);
                throw new SQLException(reason, "25000", new NotPreparableException(reason, null));
            }
            return call.proceed();
        });
        return proxy.getProxy(router.getClass().getClassLoader());
    }
}
