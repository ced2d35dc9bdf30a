package io.ratiskv.spring.internal.transaction;

import io.ratiskv.client.KvClient;
import io.ratiskv.spring.internal.support.ManagedResources;
import io.ratiskv.spring.internal.support.StartupOutage;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaRunner;
import io.ratiskv.transactions.saga.Sagas;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;

/** Runs the application's sagas for as long as the application is running. */
final class SagaRunners implements SmartLifecycle {
    private final ObjectProvider<Saga<?>> definitions;
    private final Sagas sagas;
    private final ObjectProvider<KvClient> client;
    private final Duration shutdownTimeout;
    private final StartupOutage outage;
    private final ManagedResources resources = new ManagedResources("sagas");

    SagaRunners(
            ObjectProvider<Saga<?>> definitions,
            Sagas sagas,
            ObjectProvider<KvClient> client,
            Duration shutdownTimeout,
            StartupOutage outage) {
        this.definitions = definitions;
        this.sagas = sagas;
        this.client = client;
        this.shutdownTimeout = shutdownTimeout;
        this.outage = outage;
    }

    @Override
    public void start() {
        resources.start(
                definitions.stream()
                        .map(saga -> new ManagedResources.Resource("saga " + saga, () -> run(saga)))
                        .toList(),
                outage);
    }

    private @Nullable AutoCloseable run(Saga<?> saga) {
        KvClient db = client.getIfUnique();
        if (db != null && db.queues() == null) { // The client is a mock in a test.
            return null;
        }
        SagaRunner runner = sagas.run(saga);
        return runner == null ? null : () -> runner.close(shutdownTimeout);
    }

    @Override
    public void stop() {
        resources.stop();
    }

    @Override
    public void stop(Runnable ended) {
        resources.stop(ended);
    }

    @Override
    public boolean isRunning() {
        return resources.isRunning();
    }
}
