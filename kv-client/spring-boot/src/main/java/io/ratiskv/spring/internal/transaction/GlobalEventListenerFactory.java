package io.ratiskv.spring.internal.transaction;

import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.TransactionOutcome;
import java.lang.reflect.Method;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.EventListenerFactory;
import org.springframework.transaction.config.TransactionManagementConfigUtils;
import org.springframework.transaction.event.TransactionalApplicationListenerMethodAdapter;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Binds {@code @TransactionalEventListener} to the global transaction for an event that is published outside any
 * transaction of Spring, which would drop it. {@link DeferredSynchronizations} covers the other events.
 */
final class GlobalEventListenerFactory extends TransactionalEventListenerFactory {
    private static final String SPRING_FACTORY =
            TransactionManagementConfigUtils.TRANSACTIONAL_EVENT_LISTENER_FACTORY_BEAN_NAME;

    private final BeanFactory beans;
    private final CurrentGlobalTransaction current;

    GlobalEventListenerFactory(BeanFactory beans, CurrentGlobalTransaction current) {
        this.beans = beans;
        this.current = current;
    }

    @Override
    public int getOrder() {
        return super.getOrder() - 1;
    }

    @Override
    public ApplicationListener<?> createApplicationListener(String bean, Class<?> type, Method method) {
        boolean hasLocalTransactions = beans.containsBean(SPRING_FACTORY);
        if (hasLocalTransactions) {
            // Called only because it validates the method.
            beans.getBean(SPRING_FACTORY, EventListenerFactory.class).createApplicationListener(bean, type, method);
        }
        return new TransactionalApplicationListenerMethodAdapter(bean, type, method) {
            @Override
            public void onApplicationEvent(ApplicationEvent event) {
                Optional<GlobalTransaction> global = current.get();
                if (global.isPresent() && !TransactionSynchronizationManager.isActualTransactionActive()) {
                    register(global.get(), event);
                } else if (hasLocalTransactions) {
                    super.onApplicationEvent(event);
                } else {
                    // As Spring does without transaction management.
                    processEvent(event);
                }
            }

            private void register(GlobalTransaction t, ApplicationEvent event) {
                switch (getTransactionPhase()) {
                    case BEFORE_COMMIT -> processEvent(event);
                    case AFTER_COMMIT -> t.afterCommit(() -> processEvent(event));
                    case AFTER_COMPLETION -> t.afterCompletion(outcome -> processEvent(event));
                    case AFTER_ROLLBACK ->
                        t.afterCompletion(outcome -> {
                            if (outcome == TransactionOutcome.ROLLED_BACK) {
                                processEvent(event);
                            }
                        });
                }
            }
        };
    }
}
