package io.ratiskv.spring.internal.support;

import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.client.internal.support.Refusals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Opens the resources that need the cluster, such as consumers, at startup, and closes them at shutdown. A resource
 * that cannot be opened because the cluster is unavailable is retried in the background. The retry thread also keeps
 * the process running if the application has no other non-daemon thread.
 */
public final class ManagedResources {
    private static final Logger LOG = LoggerFactory.getLogger(ManagedResources.class);

    /** The pause between attempts, each of which can take as long as the client's deadline. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** Spring Boot's default. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final boolean daemon;
    private final List<AutoCloseable> open = new ArrayList<>();
    private final BlockingQueue<Resource> postponed = new LinkedBlockingQueue<>();
    private volatile boolean running;
    private @Nullable Thread opener;

    /**
     * A resource to open.
     *
     * @param name identifies the resource in the log
     * @param open opens the resource; returns null if there is nothing to close
     */
    public record Resource(String name, Supplier<@Nullable AutoCloseable> open) {}

    /** @param name the suffix of the thread's name */
    public ManagedResources(String name) {
        this(name, false);
    }

    private ManagedResources(String name, boolean daemon) {
        this.name = name;
        this.daemon = daemon;
    }

    /** Returns an instance that does not keep the process running. */
    public static ManagedResources inBackground(String name) {
        return new ManagedResources(name, true);
    }

    /** Returns how long Spring waits for running work at shutdown. */
    public static Duration shutdownTimeout(Environment environment) {
        return Binder.get(environment)
                .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                .orElse(SHUTDOWN_TIMEOUT);
    }

    /**
     * Opens the resources, and postpones those that fail because the cluster is unavailable. It can be called again
     * with further resources.
     *
     * @param outage if it has been detected, the resources are postponed without an attempt
     * @throws RuntimeException if a resource cannot be opened for another reason
     */
    public synchronized void start(List<Resource> all, StartupOutage outage) {
        running = true;
        for (Resource resource : all) {
            if (outage.isDetected()) {
                LOG.warn("{} is postponed until the cluster responds", resource.name());
                postponed.add(resource);
                continue;
            }
            try {
                open(resource);
            } catch (KvException failure) {
                if (!isTransient(failure) && !Refusals.isOfTokenSupplier(failure)) {
                    throw failure;
                }
                LOG.warn("{} is postponed until the cluster responds: {}", resource.name(), failure.getMessage());
                postponed.add(resource);
                outage.detected();
            }
        }
        if (!all.isEmpty() && opener == null) {
            // The threads of the client are daemons, and do not keep the process running.
            opener = new Thread(this::retryPostponed, "kv-" + name);
            opener.setDaemon(daemon);
            opener.start();
        }
    }

    private void retryPostponed() {
        Set<Resource> reported = new HashSet<>();
        List<Resource> round = new ArrayList<>();
        try {
            while (running) {
                round.add(postponed.take());
                Thread.sleep(RETRY_DELAY.toMillis());
                postponed.drainTo(round);
                round.removeIf(resource -> tryOpen(resource, reported));
                postponed.addAll(round);
                round.clear();
            }
        } catch (InterruptedException stopped) {
            return;
        }
    }

    /** Opening is idempotent, so a call with an unknown outcome can be retried too. */
    private static boolean isTransient(KvException failure) {
        return failure.retryable() || failure.outcome() == Outcome.UNKNOWN;
    }

    /** Catches every failure, so that one resource does not delay the others. */
    private boolean tryOpen(Resource resource, Set<Resource> reported) {
        try {
            open(resource);
            LOG.info("{} has started", resource.name());
            return true;
        } catch (RuntimeException e) {
            if (!(e instanceof KvException failure && isTransient(failure)) && reported.add(resource)) {
                LOG.error("{} failed to start; retrying", resource.name(), e);
            }
            return false;
        }
    }

    private void open(Resource resource) {
        AutoCloseable opened = resource.open().get();
        if (opened != null) {
            synchronized (open) {
                open.add(opened);
            }
        }
    }

    public synchronized void stop() {
        running = false;
        try {
            if (opener != null) {
                opener.interrupt();
                opener.join();
                opener = null;
            }
            postponed.clear();
            List<AutoCloseable> all;
            synchronized (open) {
                all = List.copyOf(open);
                open.clear();
            }
            // Closed in parallel, so that each stops accepting work immediately, and then waits for its running work.
            CompletableFuture.allOf(all.stream()
                            .map(opened -> CompletableFuture.runAsync(() -> close(opened), this::execute))
                            .toArray(CompletableFuture[]::new))
                    .join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Like {@link #stop()}, but asynchronous, so that other beans can stop at the same time. */
    public void stop(Runnable ended) {
        execute(() -> {
            try {
                stop();
            } finally {
                ended.run();
            }
        });
    }

    private void execute(Runnable task) {
        new Thread(task, "kv-" + name + "-end").start();
    }

    private static void close(AutoCloseable opened) {
        ApplicationCode.run(opened::close, e -> LOG.error("Failed to close {}", opened, e));
    }

    public boolean isRunning() {
        return running;
    }
}
