package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.internal.frameworks.FrameworkName;
import io.ratiskv.spring.internal.support.TransactionManagers;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Configures each JPA session that opens in a global transaction. None fills a second-level or query cache, because it
 * cannot tell committed rows from those that another session or plain SQL has written in the same transaction.
 *
 * <p>Outside {@code @Transactional}, the shared {@code EntityManager} opens a session for one call, whose entities are
 * detached afterwards. JTA would keep that session until the commit, and store their changes, so it never flushes.
 */
final class JpaSessions implements BeanPostProcessor, PriorityOrdered {
    private final CurrentGlobalTransaction current;

    JpaSessions(CurrentGlobalTransaction current) {
        this.current = current;
    }

    /** Registered before the other post-processors, which can cause a factory to be created. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    /** The proxy is the product of Spring's factory bean, which need not be a bean itself. */
    @Override
    @SuppressWarnings("unchecked") // The field is a consumer of EntityManager, an optional class.
    public Object postProcessAfterInitialization(Object bean, String name) {
        Object handler = Proxy.isProxyClass(bean.getClass()) ? Proxy.getInvocationHandler(bean) : null;
        if (handler != null && FrameworkName.UNIT_OF_PROXY.isInstance(handler)) {
            Object unit = FrameworkName.UNIT_OF_PROXY.read(handler).orElseThrow();
            // The hook has a public setter, but no getter.
            Consumer<Object> own =
                    (Consumer<Object>) FrameworkName.INITIALIZER.read(unit).orElse(null);
            PropertyAccessorFactory.forBeanPropertyAccess(unit)
                    .setPropertyValue("entityManagerInitializer", new Initializer(current, own));
        }
        return bean;
    }

    private record Initializer(
            CurrentGlobalTransaction current, @Nullable Consumer<Object> ofApplication) implements Consumer<Object> {
        @Override
        public void accept(Object session) {
            if (ofApplication != null) {
                ofApplication.accept(session);
            }
            if (current.get().isPresent()) {
                TransactionManagers.stopCaching(session);
                if (!TransactionSynchronizationManager.isActualTransactionActive() && isOpenedByShared()) {
                    TransactionManagers.stopFlushing(session);
                }
            }
        }

        /** A session that the application opens takes part in the transaction as JPA specifies. */
        private static boolean isOpenedByShared() {
            return StackWalker.getInstance().walk(frames -> frames.anyMatch(FrameworkName.SHARED_SESSION::matches));
        }
    }
}
