package io.ratiskv.spring.internal.config;

import io.ratiskv.client.internal.support.ApplicationCode;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.Scope;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;

/**
 * Changes the imported settings in two steps. {@link #check} does on copies what a restart would do, and changes
 * nothing. {@link #apply} then brings the checked values into the running beans.
 *
 * <p>Thread: one at a time, except for {@link #latest}.
 */
final class BeanRefresher {
    private static final Logger LOG = LoggerFactory.getLogger(BeanRefresher.class);

    private static final String REFRESH_SCOPE = "refresh";

    private static final ConfigurationPropertyName GATEWAY = ConfigurationPropertyName.of("spring.cloud.gateway");
    private static final String ROUTES = "routeDefinitionRouteLocator";
    private static final Duration ROUTES_TIMEOUT = Duration.ofSeconds(30);

    /** These decide which sources and beans exist, so their effect cannot be checked in a running application. */
    private static final List<ConfigurationPropertyName> STARTUP_ONLY =
            List.of(ConfigurationPropertyName.of("spring.profiles"), ConfigurationPropertyName.of("spring.config"));

    private final ConfigurableApplicationContext context;

    /** The beans that have missed a change, by name. */
    private final Map<String, Outdated> outdated = new HashMap<>();

    /**
     * The newest instances of immutable beans, and the names of those that the application reads through
     * {@link #latest}.
     */
    private final Map<String, Object> newest = new ConcurrentHashMap<>();

    private final Set<String> supplied = ConcurrentHashMap.newKeySet();
    private final StartupValues startup = new StartupValues();
    private @Nullable ValueInjections values;

    /** @param held the properties that the bean still has */
    private record Outdated(Map<ConfigurationPropertyName, String> held, String reason) {}

    /** @param copy empty if the bean cannot be created a second time */
    private record Affected(PropertiesBean bean, Optional<BeanCopies.Copy> copy) {}

    /** A change that a restart would accept. */
    static final class Checked {
        private final EnvironmentSnapshot before;
        private final EnvironmentSnapshot after;
        private final List<Affected> beans;
        private final LogLevelChange logLevels;

        private Checked(
                EnvironmentSnapshot before, EnvironmentSnapshot after, List<Affected> beans, LogLevelChange logLevels) {
            this.before = before;
            this.after = after;
            this.beans = beans;
            this.logLevels = logLevels;
        }

        Map<String, Object> decrypted() {
            return after.decrypted();
        }
    }

    /** A restart would fail with the change. The message contains no values. */
    static final class RejectedChangeException extends Exception {
        private static final long serialVersionUID = 1;

        RejectedChangeException(String reason) {
            super(reason);
        }
    }

    BeanRefresher(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** @param imports the new values of the imports, by prefix */
    Checked check(Map<String, Map<String, String>> imports) throws RejectedChangeException {
        List<String> problems = new ArrayList<>();
        Checked checked = examine(imports, problems);
        if (!problems.isEmpty()) {
            throw new RejectedChangeException(String.join("; ", problems));
        }
        return checked;
    }

    /** Prepares the return to values with which the application has already run. */
    Checked reversal(Map<String, Map<String, String>> imports) {
        return examine(imports, new ArrayList<>());
    }

    private Checked examine(Map<String, Map<String, String>> imports, List<String> problems) {
        EnvironmentSnapshot before = new EnvironmentSnapshot(context, Map.of());
        EnvironmentSnapshot after = new EnvironmentSnapshot(context, imports);
        problems.addAll(values().problems(before, after));
        after.unreadable().forEach((name, reason) -> {
            if (!before.unreadable().containsKey(name)) {
                problems.add(name + " cannot be read (" + reason + ")");
            }
        });
        for (ConfigurationPropertyName prefix : STARTUP_ONLY) {
            EnvironmentSnapshot.differences(before.under(prefix), after.under(prefix))
                    .forEach(name -> problems.add(name + " takes effect only at startup"));
        }
        List<Affected> affected = new ArrayList<>();
        try (BeanCopies copies = new BeanCopies(context, after)) {
            for (PropertiesBean bean : PropertiesBean.in(context.getBeanFactory())) {
                if (before.under(bean.prefix()).equals(after.under(bean.prefix()))) {
                    continue;
                }
                try {
                    affected.add(new Affected(bean, copies.create(bean)));
                } catch (RuntimeException failure) {
                    LOG.debug(
                            "Bean '{}' cannot be created with the changed settings",
                            bean.name(),
                            FailureDescriptions.withoutValues(failure));
                    if (canBeCopied(bean, before)) {
                        problems.add("bean '" + bean.name() + "': " + FailureDescriptions.describe(failure));
                    } else {
                        affected.add(new Affected(bean, Optional.empty()));
                    }
                }
            }
        }
        return new Checked(before, after, affected, new LogLevelChange(before, after));
    }

    /** If creating a copy also fails with the current settings, the change is not the cause. */
    private boolean canBeCopied(PropertiesBean bean, EnvironmentSnapshot current) {
        try (BeanCopies copies = new BeanCopies(context, current)) {
            return copies.create(bean).isPresent();
        } catch (RuntimeException failure) {
            LOG.debug(
                    "Bean '{}' cannot be created a second time",
                    bean.name(),
                    FailureDescriptions.withoutValues(failure));
            return false;
        }
    }

    private ValueInjections values() {
        if (values == null) {
            values = new ValueInjections(context.getBeanFactory());
        }
        return values;
    }

    /**
     * Updates the beans. The environment must already have the new values.
     *
     * @return all beans that need a restart because of this or an earlier change, with the reason
     */
    Map<String, String> apply(Checked change) {
        change.beans.forEach(affected -> update(affected, change));
        change.logLevels.apply(context);
        refreshScope();
        Map<String, String> restartRequired = new TreeMap<>(values().outdated(change.before, change.after));
        restartRequired.putAll(startup.outdated(change.before, change.after));
        outdated.forEach((bean, state) -> restartRequired.put(bean, state.reason()));
        restartRequired.keySet().removeAll(supplied);
        return restartRequired;
    }

    private void update(Affected affected, Checked change) {
        PropertiesBean bean = affected.bean();
        if (bean.isImmutable()) {
            affected.copy().ifPresent(copy -> newest.put(bean.name(), copy.instance()));
        }
        Object running = bean.instance();
        if (running == null) {
            return;
        }
        // A bean of the refresh scope reads its properties bean again.
        if (Stream.of(context.getBeanFactory().getDependentBeans(bean.name()))
                .noneMatch(ScopedProxyUtils::isScopedTarget)) {
            startup.changed(bean, change.before);
        }
        Outdated earlier = outdated.remove(bean.name());
        Map<ConfigurationPropertyName, String> held =
                earlier == null ? change.before.under(bean.prefix()) : earlier.held();
        Set<ConfigurationPropertyName> changed =
                EnvironmentSnapshot.differences(held, change.after.under(bean.prefix()));
        if (changed.isEmpty()) {
            return;
        }
        if (affected.copy().isEmpty()) {
            outdated.put(bean.name(), new Outdated(held, "it cannot be created a second time"));
        } else if (!ClassUtils.getUserClass(affected.copy().get().instance()).isInstance(running)) {
            outdated.put(bean.name(), new Outdated(held, "it is wrapped in another class"));
        } else if (!bean.isImmutable()) {
            try {
                new BeanUpdate(bean, affected.copy().get(), changed, change.after.random()).applyTo(running);
            } catch (BeanUpdate.RestartRequiredException refused) {
                LOG.debug("Bean '{}' cannot be updated", bean.name(), FailureDescriptions.withoutValues(refused));
                outdated.put(bean.name(), new Outdated(held, String.valueOf(refused.getMessage())));
            }
        } else if (!running.equals(affected.copy().get().instance())) {
            outdated.put(bean.name(), new Outdated(held, "it is bound through its constructor"));
        }
    }

    /** Discards the beans of Spring Cloud's {@code @RefreshScope}, if the application has it. */
    private void refreshScope() {
        Scope scope = context.getBeanFactory().getRegisteredScope(REFRESH_SCOPE);
        Method refreshAll = scope == null ? null : ClassUtils.getMethodIfAvailable(scope.getClass(), "refreshAll");
        if (refreshAll != null) {
            // The scope has dropped its beans before it calls their destroy methods and its listeners.
            ApplicationCode.run(
                    () -> ReflectionUtils.invokeMethod(refreshAll, scope),
                    failure -> LOG.error("A destroy method or a listener of the refresh scope failed", failure));
        }
    }

    /**
     * Creates the beans of {@code @RefreshScope} that a restart would create. They are not tried on copies, because
     * they may depend on the updated beans and open resources.
     *
     * @return why one of them cannot be created
     */
    Optional<String> createScopedBeans(Checked change) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        if (beans.getRegisteredScope(REFRESH_SCOPE) == null) {
            return Optional.empty();
        }
        for (String name : PropertiesBean.definedNames(beans)) {
            BeanDefinition definition = beans.getBeanDefinition(name);
            if (REFRESH_SCOPE.equals(definition.getScope()) && !definition.isLazyInit()) {
                try {
                    beans.getBean(name);
                } catch (RuntimeException failure) {
                    LOG.debug("Bean '{}' cannot be created", name, FailureDescriptions.withoutValues(failure));
                    return Optional.of("bean '" + name + "': " + FailureDescriptions.describe(failure));
                }
            }
        }
        return change.before.under(GATEWAY).equals(change.after.under(GATEWAY)) ? Optional.empty() : createRoutes();
    }

    /** Spring Cloud Gateway does not start with an invalid route, but at a refresh it keeps the old ones. */
    private Optional<String> createRoutes() {
        Object locator = context.containsBean(ROUTES) ? context.getBean(ROUTES) : null;
        Method routes = locator == null ? null : ClassUtils.getMethodIfAvailable(locator.getClass(), "getRoutes");
        try {
            if (routes != null && ReflectionUtils.invokeMethod(routes, locator) instanceof Flux<?> all) {
                all.blockLast(ROUTES_TIMEOUT);
            }
            return Optional.empty();
        } catch (RuntimeException failure) {
            return Optional.of("a route of the gateway is invalid: " + FailureDescriptions.describe(failure));
        }
    }

    <T> Supplier<T> latest(Class<T> type) {
        var bean = context.getAutowireCapableBeanFactory().resolveNamedBean(type);
        String name = bean.getBeanName();
        if (!PropertiesBean.isImmutable(context.getBeanFactory().getMergedBeanDefinition(name))) {
            throw new IllegalArgumentException(type.getName() + " is not a @ConfigurationProperties bean with"
                    + " constructor binding; inject it directly");
        }
        supplied.add(name);
        return () -> type.cast(newest.getOrDefault(name, bean.getBeanInstance()));
    }
}
