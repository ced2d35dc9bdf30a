package io.ratiskv.spring;

import java.util.HashSet;
import java.util.Set;
import org.springframework.context.ApplicationEvent;

/** Published after a change of the settings imported with {@code spring.config.import=ratis-kv:} has been applied. */
public final class KvConfigChangedEvent extends ApplicationEvent {
    private static final long serialVersionUID = 1;

    private final Set<String> properties;

    /** Creates an event for the properties with the given names. */
    public KvConfigChangedEvent(Object source, Set<String> properties) {
        super(source);
        this.properties = new HashSet<>(properties);
    }

    /** Returns the names of the properties that were added, changed or removed. */
    public Set<String> properties() {
        return Set.copyOf(properties);
    }
}
