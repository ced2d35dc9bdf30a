package io.ratiskv.spring.internal.diagnostics;

import io.ratiskv.spring.KvSetupException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Makes Spring Boot print the problem and the remedy of a {@link KvSetupException} instead of a stack trace. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class KvFailureAnalyzer extends AbstractFailureAnalyzer<KvSetupException> {
    @Override
    protected FailureAnalysis analyze(Throwable root, KvSetupException cause) {
        return new FailureAnalysis(String.valueOf(cause.getMessage()), cause.remedy(), cause);
    }
}
