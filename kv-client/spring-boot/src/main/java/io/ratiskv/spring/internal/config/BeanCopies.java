package io.ratiskv.spring.internal.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigUtils;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Creates a second instance of a properties bean, as a restart with another environment would. Boot's own
 * post-processor binds it in a temporary context, so the application's converters, validators and binding options
 * apply.
 *
 * <p>The temporary context finds its dependencies in the application's bean factory. It is not a child context, so the
 * application receives none of its events.
 */
final class BeanCopies implements AutoCloseable {
    private final GenericApplicationContext context = new GenericApplicationContext();
    private final Map<ConfigurationPropertyName, Object> bound = new HashMap<>();
    private Optional<Object> original = Optional.empty();

    /**
     * A validated instance.
     *
     * @param bound the values that the binder passed to it, by property
     */
    record Copy(Object instance, Map<ConfigurationPropertyName, Object> bound) {}

    BeanCopies(ConfigurableApplicationContext application, EnvironmentSnapshot snapshot) {
        context.setEnvironment(snapshot.environment());
        context.setClassLoader(application.getClassLoader());
        DefaultListableBeanFactory beans = context.getDefaultListableBeanFactory();
        beans.setParentBeanFactory(application.getBeanFactory());
        beans.setConversionService(application.getBeanFactory().getConversionService());
        beans.addEmbeddedValueResolver(snapshot.environment()::resolveRequiredPlaceholders);
        beans.registerSingleton(Recorder.class.getName(), (ConfigurationPropertiesBindHandlerAdvisor) Recorder::new);
        beans.addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (original.filter(running -> isSame(running, bean)).isPresent()) {
                    throw new IllegalStateException("the factory of '" + name + "' returns the running instance");
                }
                return bean;
            }
        });
        AnnotationConfigUtils.registerAnnotationConfigProcessors(context);
        ConfigurationPropertiesBindingPostProcessor.register(context);
        context.refresh();
    }

    @SuppressWarnings("ReferenceEquality") // An equal copy is expected; only the same object must not be bound.
    private static boolean isSame(Object one, Object other) {
        return one == other;
    }

    /**
     * A resource is created by its no-argument constructor and only bound: its factory method or initialization could
     * open connections or ports.
     *
     * @return empty for a resource without such a constructor
     * @throws RuntimeException what a restart would fail with
     */
    Optional<Copy> create(PropertiesBean bean) {
        RootBeanDefinition definition = bean.definition().cloneBeanDefinition();
        definition.setScope(BeanDefinition.SCOPE_SINGLETON);
        if (bean.isImmutable()) {
            definition.setInstanceSupplier(() -> bindConstructor(bean));
        }
        original = Optional.ofNullable(bean.instance());
        bound.clear();
        context.registerBeanDefinition(bean.name(), definition);
        try {
            return instantiate(bean).map(instance -> new Copy(instance, Map.copyOf(bound)));
        } finally {
            context.removeBeanDefinition(bean.name());
        }
    }

    private Optional<Object> instantiate(PropertiesBean bean) {
        if (!bean.isResource()) {
            return Optional.of(context.getBean(bean.name()));
        }
        if (bean.isImmutable() || !ClassUtils.hasConstructor(bean.type())) {
            return Optional.empty();
        }
        Object bare = BeanUtils.instantiateClass(bean.type());
        context.getBean(ConfigurationPropertiesBindingPostProcessor.BEAN_NAME, BeanPostProcessor.class)
                .postProcessBeforeInitialization(bare, bean.name());
        return Optional.of(bare);
    }

    private Object bindConstructor(PropertiesBean bean) {
        return ConstructorBound.from(context.getBeanFactory(), bean.name(), ClassUtils.getUserClass(bean.type()));
    }

    @Override
    public void close() {
        context.close();
    }

    private final class Recorder extends AbstractBindHandler {
        Recorder(BindHandler parent) {
            super(parent);
        }

        @Override
        public @Nullable Object onSuccess(
                ConfigurationPropertyName name, Bindable<?> target, BindContext binding, Object result) {
            Object value = super.onSuccess(name, target, binding, result);
            if (value != null) {
                bound.put(name, value);
            }
            return value;
        }
    }
}
