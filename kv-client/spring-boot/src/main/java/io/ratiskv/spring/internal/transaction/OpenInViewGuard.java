package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.KvSetupException;
import java.util.Map;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Disables {@code spring.jpa.open-in-view}, which Boot enables by default, if databases take part in global
 * transactions. With it, a request would keep the connection of its first query, and its later work would not be part
 * of any transaction. It also lets Hibernate complete a transaction on another thread, where a called service learns
 * the decision.
 */
final class OpenInViewGuard implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String OPEN_IN_VIEW = "spring.jpa.open-in-view";

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        if (TransactionSettings.databases(environment).isEmpty()) {
            return;
        }
        if (environment.getProperty(OPEN_IN_VIEW, Boolean.class, false)) {
            throw new KvSetupException(
                    OPEN_IN_VIEW + "=true keeps a connection for each request, so that its work would not be part of"
                            + " transactions across databases.",
                    "Remove " + OPEN_IN_VIEW + ", or " + DataSourceEnlister.DATABASES + ".*.",
                    null);
        }
        Map<String, Object> defaults =
                Map.of(OPEN_IN_VIEW, "false", "spring.jpa.properties." + JtaCoverage.TRACK_BY_THREAD, "false");
        environment.getPropertySources().addLast(new MapPropertySource("ratis-kv.transactions", defaults));
    }
}
