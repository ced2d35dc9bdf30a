package io.ratiskv.spring.internal.discovery;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Registers instances in the background, and keeps trying until the cluster accepts them. From then on, the client
 * keeps them registered. Thread-safe.
 */
final class Registrar implements ServiceRegistry<Registration>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Registrar.class);

    private static final String UP = "UP";
    private static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";
    private static final long RETRY_MILLIS = 500;
    private static final long REPORT_MILLIS = 1_000;

    /** Members audit each denial. */
    private static final long DENIED_RETRY_MILLIS = 5_000;

    private final io.ratiskv.client.recipes.ServiceRegistry registry;
    private final Duration deadline;
    private final Map<Key, Entry> entries = new ConcurrentHashMap<>();

    private record Key(String service, String id) {
        static Key of(Registration instance) {
            return new Key(
                    instance.getServiceId(),
                    requireNonNullElse(instance.getInstanceId(), instance.getHost() + ":" + instance.getPort()));
        }
    }

    /** One thread registers the instance, and removes it again. */
    private final class Entry {
        private final CompletableFuture<Boolean> removal = new CompletableFuture<>();
        private final CompletableFuture<Boolean> removed = new CompletableFuture<>();
        private volatile io.ratiskv.client.recipes.@Nullable Registration registration;
        private volatile String problem = "the cluster has not responded yet";

        void run(Key key, String payload) {
            try {
                while (!removal.isDone()) {
                    try (var registered = registry.register(key.service(), key.id(), payload)) {
                        registration = registered;
                        LOG.info("Registered instance '{}' of '{}'", key.id(), key.service());
                        reportUntilRemoval(key);
                    } catch (ClientClosedException closed) {
                        problem = closed.toString();
                        return;
                    } catch (KvException failure) {
                        if (!failure.toString().equals(problem)) {
                            LOG.warn("Instance '{}' is not registered; retrying: {}", key.id(), failure.toString());
                        }
                        problem = failure.toString();
                        long pause = failure instanceof PermissionDeniedException ? DENIED_RETRY_MILLIS : RETRY_MILLIS;
                        awaitRemoval(pause);
                    }
                }
            } finally {
                removed.complete(true);
            }
        }

        private void reportUntilRemoval(Key key) {
            boolean wasRegistered = true;
            while (!awaitRemoval(REPORT_MILLIS)) {
                Optional<String> reason = problem();
                if (wasRegistered && reason.isPresent()) {
                    LOG.warn("Instance '{}' may no longer be registered: {}", key.id(), reason.get());
                } else if (!wasRegistered && reason.isEmpty()) {
                    LOG.info("Instance '{}' is registered again", key.id());
                }
                wasRegistered = reason.isEmpty();
            }
        }

        private boolean awaitRemoval(long millis) {
            return removal.copy()
                    .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
                    .join();
        }

        Optional<String> problem() {
            var current = registration;
            if (current == null) {
                return Optional.of(problem);
            }
            return current.isRegistered()
                    ? Optional.empty()
                    : Optional.of(current.failure()
                            .map(KvException::toString)
                            .orElse("its lease is not confirmed, or another instance has its id"));
        }
    }

    Registrar(io.ratiskv.client.recipes.ServiceRegistry registry, Duration deadline) {
        this.registry = registry;
        this.deadline = deadline;
    }

    /** Does nothing if the instance is registered already. */
    @Override
    public void register(@Nullable Registration instance) {
        Key key = Key.of(requireNonNull(instance, "instance"));
        String payload = Instance.payloadOf(instance);
        if (Instance.parse(key.service(), key.id(), payload).isEmpty()) {
            throw new IllegalArgumentException("The instance cannot register with the address " + payload);
        }
        Entry entry = new Entry();
        if (entries.putIfAbsent(key, entry) == null) {
            Thread thread = new Thread(() -> entry.run(key, payload), "kv-registration");
            thread.setDaemon(true);
            thread.start();
        }
    }

    @Override
    public void deregister(@Nullable Registration instance) {
        remove(Key.of(requireNonNull(instance, "instance")));
    }

    private void remove(Key key) {
        Entry entry = entries.remove(key);
        if (entry == null) {
            return;
        }
        entry.removal.complete(true);
        try {
            entry.removed.get(deadline.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("The cluster does not respond, so instance '{}' stays listed until its lease expires", key.id());
        }
    }

    @Override
    public void setStatus(Registration instance, String status) {
        if (UP.equalsIgnoreCase(status)) {
            register(instance);
        } else {
            deregister(instance);
        }
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The interface leaves the type to us.
    public <T> T getStatus(Registration instance) {
        return (T) (isWanted(instance) ? UP : OUT_OF_SERVICE);
    }

    boolean isWanted(Registration instance) {
        return entries.containsKey(Key.of(instance));
    }

    /** Returns why an instance that should be registered is not. */
    Optional<String> problem() {
        return entries.values().stream()
                .flatMap(entry -> entry.problem().stream())
                .findFirst();
    }

    @Override
    public void close() {
        entries.keySet().forEach(this::remove);
    }
}
