package io.ratiskv.spring;

import io.ratiskv.client.KvClientBuilder;

/**
 * A callback for client settings that have no property. The starter calls every bean of this type, in Spring's order,
 * after it has applied {@code ratis-kv.*} and before it builds the client.
 */
@FunctionalInterface
public interface KvClientCustomizer {
    /** Changes the settings of the builder. */
    void customize(KvClientBuilder builder);
}
