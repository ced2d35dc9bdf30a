package io.ratiskv.spring;

import java.util.function.Supplier;

/**
 * Gives access to the settings that the application imports with {@code spring.config.import=ratis-kv:PREFIX}. Inject
 * the bean of this type; it is thread-safe.
 *
 * <p>A change in the store is applied only if the application would also accept it at a restart. Otherwise the
 * environment and all beans keep their values.
 */
public interface KvConfig {
    /**
     * Returns a supplier of the current instance of an immutable {@code @ConfigurationProperties} bean, such as a
     * record. The supplier returns an instance with the most recently applied settings, and never blocks. An instance
     * that was injected directly keeps its original values.
     *
     * @throws IllegalArgumentException if the bean does not use constructor binding
     * @throws org.springframework.beans.factory.NoSuchBeanDefinitionException unless there is exactly one bean of this
     *     type
     */
    <T> Supplier<T> latest(Class<T> type);
}
