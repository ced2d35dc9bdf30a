package io.ratiskv.telemetry;

import io.ratiskv.client.KvException;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Defines the names of spans and metrics. They follow OpenTelemetry's conventions for databases and messaging where
 * those apply.
 */
final class Names {
    static final String SYSTEM = "ratis-kv";

    static final String DB_SYSTEM = "db.system.name";
    static final String DB_OPERATION = "db.operation.name";
    static final String MESSAGING_SYSTEM = "messaging.system";
    static final String MESSAGING_OPERATION = "messaging.operation.name";
    static final String MESSAGING_OPERATION_TYPE = "messaging.operation.type";
    static final String MESSAGING_DESTINATION = "messaging.destination.name";
    static final String MESSAGE_ID = "messaging.message.id";
    static final String PROCESS = "process";

    static final String OUTCOME = "ratis_kv.outcome";
    static final String RETRIES = "ratis_kv.retries";
    static final String DELIVERIES = "ratis_kv.deliveries";

    /**
     * The calls with which the client renews leases and waits for messages. They are not traced, because they would
     * drown out all others.
     */
    private static final Set<String> BACKGROUND = Set.of("lease_keep_alive", "take");

    private Names() {}

    static boolean isBackground(String operation) {
        return BACKGROUND.contains(operation);
    }

    /** Returns a low-cardinality tag value: the outcome of the call, and not the type of its failure. */
    static String outcome(@Nullable Throwable failure) {
        if (failure == null) {
            return "success";
        }
        return failure instanceof KvException kv ? kv.outcome().name().toLowerCase(Locale.ROOT) : "failure";
    }
}
