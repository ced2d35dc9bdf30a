package io.ratiskv.spring.internal.diagnostics;

import io.ratiskv.spring.KvSetupException;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Stops an application on Spring Boot 3 before it imports settings or misses a class that the starter needs. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class BootVersionCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {
    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        check(String.valueOf(SpringBootVersion.getVersion()));
    }

    static void check(String version) {
        if (version.startsWith("3.")) {
            throw new KvSetupException(
                    "kv-spring-boot-starter needs Spring Boot 4, but the application runs on Spring Boot " + version
                            + ".",
                    "Upgrade the application to Spring Boot 4, or use kv-client without the starter.",
                    null);
        }
    }
}
