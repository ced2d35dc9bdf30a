package io.ratiskv.spring.internal.discovery;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.client.recipes.Observer;
import io.ratiskv.client.recipes.ServiceRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Answers lookups from a watched copy of the whole registry, which keeps its last state during an outage. */
final class ServiceDirectory implements DiscoveryClient, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceDirectory.class);

    /** Members audit each denial. */
    private static final long RETRY_SECONDS = 5;

    private final ServiceRegistry registry;

    /** Lookups wait for the first state, but only during the deadline that begins with the application. */
    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();

    /** As in Eureka, the names of services ignore case. */
    private volatile @Nullable Map<String, List<ServiceInstance>> services;

    private volatile @Nullable String problem = "the cluster has not responded yet";
    private volatile Runnable onChange = () -> {};
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private @Nullable WatchHandle watch;
    private boolean isClosed;

    ServiceDirectory(ServiceRegistry registry, Duration deadline) {
        this.registry = registry;
        settled.completeOnTimeout(false, deadline.toMillis(), TimeUnit.MILLISECONDS);
        subscribe();
    }

    private synchronized void subscribe() {
        try {
            watch = isClosed ? null : registry.subscribeToAll(new Copier());
        } catch (KvException failure) {
            failed(failure);
        }
    }

    private void failed(Throwable failure) {
        if (!failure.toString().equals(problem)) {
            LOG.warn(
                    "The service registry cannot be read, so lookups may be outdated; retrying: {}",
                    failure.toString());
        }
        problem = failure.toString();
        settled.complete(false);
        if (!(failure instanceof ClientClosedException)) {
            CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS).execute(this::subscribe);
        }
    }

    private final class Copier implements Observer<List<io.ratiskv.client.recipes.ServiceInstance>> {
        private Map<io.ratiskv.client.recipes.ServiceInstance, Optional<ServiceInstance>> parsed = Map.of();

        @Override
        public void told(List<io.ratiskv.client.recipes.ServiceInstance> entries) {
            var earlier = parsed;
            parsed = new HashMap<>();
            Map<String, List<ServiceInstance>> copy = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            for (var entry : entries) {
                Optional<ServiceInstance> instance = earlier.containsKey(entry) ? earlier.get(entry) : parse(entry);
                parsed.put(entry, instance);
                instance.ifPresent(found -> copy.computeIfAbsent(entry.service(), name -> new ArrayList<>())
                        .add(found));
            }
            services = copy;
            problem = null;
            settled.complete(true);
            ApplicationCode.run(onChange::run, failure -> LOG.error("A listener of HeartbeatEvent failed", failure));
        }

        private Optional<ServiceInstance> parse(io.ratiskv.client.recipes.ServiceInstance entry) {
            Optional<ServiceInstance> instance = Instance.parse(entry.service(), entry.id(), entry.payloadText());
            if (instance.isEmpty()) {
                LOG.warn(
                        "Instance '{}' of '{}' is ignored, because its value is no address",
                        entry.id(),
                        entry.service());
            }
            return instance;
        }

        @Override
        public void suspended(KvException reason) {
            problem = reason.toString();
        }

        @Override
        public void ended(Optional<Throwable> reason) {
            reason.ifPresent(ServiceDirectory.this::failed);
        }
    }

    void onChange(Runnable listener) {
        onChange = listener;
    }

    /** Completes when lookups no longer wait. */
    CompletableFuture<Boolean> settled() {
        return settled.copy();
    }

    /** Returns why the copy is missing, or is not being updated. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /** Does not wait. */
    Map<String, List<ServiceInstance>> known() {
        Map<String, List<ServiceInstance>> copy = services;
        return copy == null ? Map.of() : copy;
    }

    /** An exception would make Spring Cloud's health indicator DOWN, and keep it from asking another registry. */
    private Map<String, List<ServiceInstance>> await() {
        settled.join();
        if (services == null && !hasWarned.getAndSet(true)) {
            LOG.warn("Lookups find no service until the registry has been read: {}", problem);
        }
        return known();
    }

    /** Precedes another registry, whose entries may be a minute old. */
    @Override
    public int getOrder() {
        return DEFAULT_ORDER - 1;
    }

    @Override
    public String description() {
        return "ratis-kv";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return new ArrayList<>(await().getOrDefault(serviceId, List.of()));
    }

    @Override
    public List<String> getServices() {
        return new ArrayList<>(await().keySet());
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        settled.complete(false);
        if (watch != null) {
            watch.close();
        }
    }
}
