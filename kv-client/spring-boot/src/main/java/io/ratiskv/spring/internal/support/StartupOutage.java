package io.ratiskv.spring.internal.support;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Records that the cluster has not responded during the startup, so that the application waits for it once, and not
 * once more for each listener, saga and declaration. Thread-safe.
 */
public final class StartupOutage implements ApplicationListener<ContextRefreshedEvent> {
    public static final String BEAN_NAME = "kvStartupOutage";

    private volatile boolean isDetected;
    private volatile boolean hasStarted;

    /** Returns the application's instance, or a new one if it has none. */
    public static StartupOutage of(BeanFactory beans) {
        return beans.getBeanProvider(StartupOutage.class).getIfAvailable(StartupOutage::new);
    }

    public void detected() {
        isDetected = true;
    }

    public boolean isDetected() {
        return isDetected && !hasStarted;
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        // Child contexts, such as those of Feign clients, are refreshed while the application is still starting.
        if (event.getApplicationContext().containsLocalBean(BEAN_NAME)) {
            hasStarted = true;
        }
    }
}
