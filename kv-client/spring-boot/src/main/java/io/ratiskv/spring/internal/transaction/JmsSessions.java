package io.ratiskv.spring.internal.transaction;

import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Spring Boot gives JMS listeners the JTA manager instead of transacted sessions. A broker cannot take part in its
 * transactions, so a message would be acknowledged on receipt, and lost if its listener fails.
 */
final class JmsSessions implements BeanPostProcessor {
    private static final String FACTORY = "org.springframework.jms.config.DefaultJmsListenerContainerFactory";
    private static final String MANAGER = "transactionManager";
    private static final String TRANSACTED = "sessionTransacted";

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (Stream.<Class<?>>iterate(bean.getClass(), type -> type != Object.class, Class::getSuperclass)
                .anyMatch(type -> type.getName().equals(FACTORY))) {
            DirectFieldAccessor fields = new DirectFieldAccessor(bean);
            if (fields.getPropertyValue(MANAGER) instanceof KvJtaTransactionManager) {
                fields.setPropertyValue(MANAGER, null);
                if (fields.getPropertyValue(TRANSACTED) == null) {
                    fields.setPropertyValue(TRANSACTED, true);
                }
            }
        }
        return bean;
    }
}
