package io.ratiskv.spring.internal.config;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;

/** Applies a change of {@code logging.level.*}, which Boot itself applies only at startup. */
final class LogLevelChange {
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("logging.level");

    /** Null resets a logger to the level of its parent. */
    private final Map<String, @Nullable LogLevel> changed = new HashMap<>();

    /** @throws org.springframework.boot.context.properties.bind.BindException if a level is invalid */
    LogLevelChange(EnvironmentSnapshot before, EnvironmentSnapshot after) {
        if (!before.under(PREFIX).equals(after.under(PREFIX))) {
            Map<String, LogLevel> old = levels(before);
            old.keySet().forEach(logger -> changed.put(logger, null));
            changed.putAll(levels(after));
            changed.entrySet().removeIf(entry -> entry.getValue() == old.get(entry.getKey()));
        }
    }

    private static Map<String, LogLevel> levels(EnvironmentSnapshot snapshot) {
        return Binder.get(snapshot.environment())
                .bind(PREFIX, Bindable.mapOf(String.class, LogLevel.class))
                .orElse(Map.of());
    }

    void apply(BeanFactory beans) {
        LoggerGroups groups = beans.getBeanProvider(LoggerGroups.class).getIfUnique(LoggerGroups::new);
        beans.getBeanProvider(LoggingSystem.class)
                .ifUnique(logging -> changed.forEach((logger, level) -> {
                    LoggerGroup group = groups.get(logger);
                    if (group != null && group.hasMembers()) {
                        group.configureLogLevel(level, logging::setLogLevel);
                    } else if (logger.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)) {
                        logging.setLogLevel(null, level == null ? LogLevel.INFO : level);
                    } else {
                        logging.setLogLevel(logger, level);
                    }
                }));
    }
}
