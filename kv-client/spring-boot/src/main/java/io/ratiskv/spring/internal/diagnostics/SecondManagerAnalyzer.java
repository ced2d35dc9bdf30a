package io.ratiskv.spring.internal.diagnostics;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionOverrideException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains a bean that has the name of the JTA manager. Boot would advise renaming it, which does not help. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class SecondManagerAnalyzer extends AbstractFailureAnalyzer<BeanDefinitionOverrideException> {
    @Override
    protected @Nullable FailureAnalysis analyze(Throwable root, BeanDefinitionOverrideException cause) {
        if (!cause.getBeanName().equals("transactionManager")
                || !(cause.getBeanDefinition() instanceof AnnotatedBeanDefinition second)
                || !second.getMetadata().getClassName().startsWith("io.ratiskv.spring.")) {
            return null;
        }
        return new FailureAnalysis(
                "The application's bean 'transactionManager' cannot work with global transactions.",
                "Remove that bean, because the starter's JTA manager also runs local transactions.",
                cause);
    }
}
