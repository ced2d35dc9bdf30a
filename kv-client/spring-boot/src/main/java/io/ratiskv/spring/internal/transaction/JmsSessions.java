package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.internal.frameworks.FrameworkName;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Spring Boot gives JMS listeners the JTA manager instead of transacted sessions. A broker cannot take part in its
 * transactions, so a message would be acknowledged on receipt, and lost if its listener fails.
 */
final class JmsSessions implements BeanPostProcessor {
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (FrameworkName.JMS_MANAGER.isInstance(bean)
                && FrameworkName.JMS_MANAGER.read(bean).orElse(null) instanceof KvJtaTransactionManager) {
            // The factory has public setters, but no getters.
            BeanWrapper factory = PropertyAccessorFactory.forBeanPropertyAccess(bean);
            factory.setPropertyValue("transactionManager", null);
            factory.setPropertyValue(
                    "sessionTransacted", FrameworkName.JMS_TRANSACTED.read(bean).orElse(true));
        }
        return bean;
    }
}
