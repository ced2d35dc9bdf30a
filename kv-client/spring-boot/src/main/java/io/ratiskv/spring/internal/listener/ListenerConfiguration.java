package io.ratiskv.spring.internal.listener;

import io.ratiskv.client.KvClient;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvProperties;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Defines the beans that run listeners and declare queues and bindings. */
@Configuration(proxyBeanMethods = false)
public class ListenerConfiguration {
    /** Calls the methods that are annotated with {@link KvListener}. */
    @Bean
    static KvListeners kvListeners(
            ObjectProvider<KvClient> client, ObjectProvider<KvProperties> properties, Environment environment) {
        return new KvListeners(client, properties, environment);
    }

    /** With {@code spring.main.lazy-initialization}, a bean that only has listeners would never be created. */
    @Bean
    static LazyInitializationExcludeFilter kvListenersAreNotLazy() {
        return (name, definition, type) -> !KvListeners.methods(type).isEmpty();
    }

    @Bean
    KvDeclarations kvDeclarations(
            ListableBeanFactory beans, KvProperties properties, ObjectProvider<KvListeners> listeners) {
        // Spring would start a direct dependency in the early phase of this bean.
        return new KvDeclarations(beans, properties, listeners::getObject);
    }

    @Bean
    TemporaryQueues kvTemporaryQueues(ObjectProvider<KvClient> client, ApplicationEventPublisher events) {
        return new TemporaryQueues(() -> client.getObject().leases(), events);
    }
}
