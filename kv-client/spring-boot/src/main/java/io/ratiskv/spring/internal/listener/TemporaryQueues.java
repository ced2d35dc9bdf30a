package io.ratiskv.spring.internal.listener;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.Leases;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvQueueRecreatedEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Keeps one lease for the temporary queues of an application, and creates them again after it has ended. It renews the
 * lease itself, because a {@link io.ratiskv.client.Lease} gives up during an outage that the queues survive. Thread-safe.
 */
final class TemporaryQueues implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KvListener.class);
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final long RENEWAL_MILLIS = 3_000;

    private final Supplier<Leases> leases;
    private final ApplicationEventPublisher events;
    private final Map<Listener, LongConsumer> declarations = new HashMap<>();

    /** The listeners whose queues must be created again, with the reason. */
    private final Map<Listener, String> lost = new ConcurrentHashMap<>();

    private final CustomizableThreadFactory threads = new CustomizableThreadFactory("kv-temporary-queues-");
    private @Nullable ScheduledExecutorService timer;
    private volatile long lease;
    private volatile long endedLease;

    TemporaryQueues(Supplier<Leases> leases, ApplicationEventPublisher events) {
        this.leases = leases;
        this.events = events;
        threads.setDaemon(true);
    }

    /**
     * Creates the queue of a listener. If its name is taken, waits until the lease of a crashed instance must have ended.
     *
     * @param declaration creates and binds the queue with the given lease; idempotent
     */
    synchronized void add(Listener listener, LongConsumer declaration) {
        long endNanos = System.nanoTime() + 2 * TTL.toNanos();
        while (true) {
            try {
                declaration.accept(lease());
                declarations.put(listener, declaration);
                return;
            } catch (InvalidArgumentException refused) {
                if (!refused.field().equals("queue.define.lease") || System.nanoTime() - endNanos > 0) {
                    throw refused;
                }
                LOG.warn("{} waits for the name of its temporary queue: {}", listener.name(), refused.getMessage());
                try {
                    wait(RENEWAL_MILLIS);
                } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                    throw refused;
                }
            }
        }
    }

    private long lease() {
        if (lease == 0) {
            lease = leases.get().grantOnce(TTL);
        }
        if (timer == null) {
            timer = Executors.newScheduledThreadPool(2, threads);
            timer.scheduleWithFixedDelay(this::repair, 1, 1, TimeUnit.SECONDS);
            timer.scheduleWithFixedDelay(this::renew, RENEWAL_MILLIS, RENEWAL_MILLIS, TimeUnit.MILLISECONDS);
        }
        return lease;
    }

    /** Takes no lock, so that slow declarations cannot delay it. */
    private void renew() {
        long id = lease;
        try {
            if (id != 0) {
                leases.get().keepAlive(id);
            }
        } catch (LeaseNotFoundException ended) {
            endedLease = id;
        } catch (RuntimeException failure) {
            LOG.warn("The lease of the temporary queues was not renewed; retrying: {}", failure.toString());
        }
    }

    private synchronized void repair() {
        if (lease != 0 && lease == endedLease) {
            lease = 0;
            declarations.keySet().forEach(listener -> lost.put(listener, "its queue has ended with its lease"));
        }
        lost.keySet().forEach(this::recreate);
    }

    private void recreate(Listener listener) {
        try {
            requireNonNull(declarations.get(listener)).accept(lease());
            lost.remove(listener);
            LOG.warn("The temporary queue '{}' was lost with its messages, and is created again", listener.source());
            // A slow event listener must not delay the renewals.
            threads.newThread(() -> events.publishEvent(new KvQueueRecreatedEvent(listener.source())))
                    .start();
        } catch (RuntimeException failure) {
            lost.put(listener, "its queue cannot be created again: " + failure.getMessage());
            LOG.warn("The temporary queue '{}' is lost; retrying: {}", listener.source(), failure.toString());
        }
    }

    Optional<String> trouble(Listener listener) {
        return Optional.ofNullable(lost.get(listener));
    }

    /** The queues end when the last listener is removed. */
    synchronized void remove(Listener listener) {
        declarations.remove(listener);
        lost.remove(listener);
        if (declarations.isEmpty()) {
            close();
        }
    }

    @Override
    public synchronized void close() {
        lost.clear();
        if (timer != null) {
            timer.shutdown();
            timer = null;
        }
        try {
            if (lease != 0) {
                leases.get().revoke(lease);
            }
        } catch (RuntimeException failure) {
            LOG.warn("The temporary queues remain until their lease expires: {}", failure.toString());
        }
        lease = 0;
    }
}
