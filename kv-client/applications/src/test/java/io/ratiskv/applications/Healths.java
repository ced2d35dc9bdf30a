package io.ratiskv.applications;

import org.springframework.context.ApplicationContext;

/** Reads health indicators, whose interface Boot 3 and Boot 4 have in different packages. */
final class Healths {
    private Healths() {}

    static String of(ApplicationContext application, String bean) {
        Object indicator = application.getBean(bean);
        try {
            return String.valueOf(
                    indicator.getClass().getInterfaces()[0].getMethod("health").invoke(indicator));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("not a health indicator", e);
        }
    }
}
