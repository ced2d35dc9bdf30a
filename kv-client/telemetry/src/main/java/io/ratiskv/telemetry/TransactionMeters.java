package io.ratiskv.telemetry;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.ratiskv.transactions.TransactionMetrics;
import io.ratiskv.transactions.TransactionOutcome;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Reports transactions across databases to Micrometer. {@code ratis.kv.transactions} is tagged by outcome. Three
 * metrics are tagged by database: {@code ratis.kv.transactions.prepared}, {@code ratis.kv.transactions.prepared.age}
 * (the age of the oldest prepared branch) and {@code ratis.kv.transactions.damaged}.
 */
public final class TransactionMeters implements TransactionMetrics {
    private record Prepared(int branches, Duration oldest) {}

    private final MeterRegistry registry;
    private final Map<String, Prepared> prepared = new ConcurrentHashMap<>();

    /** Creates metrics that are registered with the given registry. */
    public TransactionMeters(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void ended(TransactionOutcome outcome, Duration elapsed) {
        registry.timer("ratis.kv.transactions", "outcome", outcome.name().toLowerCase(Locale.ROOT))
                .record(elapsed);
    }

    @Override
    public void prepared(String database, int branches, Duration oldest) {
        if (prepared.put(database, new Prepared(branches, oldest)) == null) {
            Gauge.builder("ratis.kv.transactions.prepared", () -> now(database).branches())
                    .description("Prepared transactions, which hold locks")
                    .tag("database", database)
                    .register(registry);
            TimeGauge.builder(
                            "ratis.kv.transactions.prepared.age",
                            () -> now(database).oldest().toMillis(),
                            TimeUnit.MILLISECONDS)
                    .description("Age of the oldest prepared transaction")
                    .tag("database", database)
                    .register(registry);
        }
    }

    private Prepared now(String database) {
        return prepared.getOrDefault(database, new Prepared(0, Duration.ZERO));
    }

    @Override
    public void damaged(String database, String transaction) {
        registry.counter("ratis.kv.transactions.damaged", "database", database).increment();
    }
}
