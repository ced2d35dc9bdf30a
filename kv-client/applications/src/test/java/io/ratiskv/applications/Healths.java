package io.ratiskv.applications;

import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;

/** Reads health indicators as text: the status, and then the details. */
final class Healths {
    private Healths() {}

    static String of(ApplicationContext application, String bean) {
        return of(application.getBean(bean));
    }

    static String of(Object indicator) {
        return String.valueOf(((HealthIndicator) indicator).health());
    }
}
