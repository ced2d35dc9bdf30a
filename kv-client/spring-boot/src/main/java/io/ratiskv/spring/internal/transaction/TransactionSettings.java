package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.KvProperties;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reads {@code ratis-kv.transactions.*} before any bean exists. */
final class TransactionSettings {
    private TransactionSettings() {}

    static KvProperties.Transactions of(Environment environment) {
        return Binder.get(environment).bindOrCreate("ratis-kv.transactions", KvProperties.Transactions.class);
    }

    /** Binds nothing else, because the placeholders of other properties may not be resolvable yet. */
    static Map<String, String> databases(Environment environment) {
        return Binder.get(environment)
                .bind(DataSourceEnlister.DATABASES, Bindable.mapOf(String.class, String.class))
                .orElse(Map.of());
    }
}
