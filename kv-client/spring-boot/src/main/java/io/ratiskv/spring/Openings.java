package io.ratiskv.spring;

import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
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
 * What the application opens at its start and closes at its end, and for which the cluster must answer. It keeps the process
 * running, also one that does nothing else.
 */
final class Openings {
    private static final Logger LOG = LoggerFactory.getLogger(Openings.class);

    /** Between attempts, each of which takes up to the client's deadline. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Spring Boot's default. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final boolean daemon;
    private final List<AutoCloseable> open = new ArrayList<>();
    private final BlockingQueue<Opening> later = new LinkedBlockingQueue<>();
    private volatile boolean running;
    private @Nullable Thread opener;

    /**
     * Something to open.
     *
     * @param name for the log
     * @param open gives null if there is nothing to close
     */
    record Opening(String name, Supplier<@Nullable AutoCloseable> open) {}

    /** @param name of its thread */
    Openings(String name) {
        this(name, false);
    }

    private Openings(String name, boolean daemon) {
        this.name = name;
        this.daemon = daemon;
    }

    /** One that does not keep the process running. */
    static Openings inBackground(String name) {
        return new Openings(name, true);
    }

    /** How long Spring waits at shutdown for work that is running. */
    static Duration shutdownTimeout(Environment environment) {
        return Binder.get(environment)
                .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                .orElse(SHUTDOWN_TIMEOUT);
    }

    /**
     * Those that cannot be opened while no member answers are opened later. Can be called again with further ones.
     *
     * @throws RuntimeException of one that cannot be opened for another reason
     */
    synchronized void start(List<Opening> all) {
        running = true;
        for (Opening opening : all) {
            try {
                open(opening);
            } catch (KvException refused) {
                if (!mayPass(refused)) {
                    throw refused;
                }
                LOG.warn("{} is postponed until the cluster answers: {}", opening.name(), refused.getMessage());
                later.add(opening);
            }
        }
        if (!all.isEmpty() && opener == null) {
            // The threads of the client are daemons, and do not keep the process running.
            opener = new Thread(this::openLater, "kv-" + name);
            opener.setDaemon(daemon);
            opener.start();
        }
    }

    private void openLater() {
        Set<Opening> reported = new HashSet<>();
        List<Opening> round = new ArrayList<>();
        try {
            while (running) {
                round.add(later.take());
                Thread.sleep(PAUSE.toMillis());
                later.drainTo(round);
                round.removeIf(opening -> opens(opening, reported));
                later.addAll(round);
                round.clear();
            }
        } catch (InterruptedException stopped) {
            return;
        }
    }

    /** Opening twice does no harm, so an answer that is lost is one to ask for again. */
    private static boolean mayPass(KvException refused) {
        return refused.retryable() || refused.outcome() == Outcome.UNKNOWN;
    }

    /** One that fails holds up no other. */
    private boolean opens(Opening opening, Set<Opening> reported) {
        try {
            open(opening);
            LOG.info("{} has begun", opening.name());
            return true;
        } catch (RuntimeException e) {
            if (!(e instanceof KvException refused && mayPass(refused)) && reported.add(opening)) {
                LOG.error("{} cannot start, and is retried", opening.name(), e);
            }
            return false;
        }
    }

    private void open(Opening opening) {
        AutoCloseable opened = opening.open().get();
        if (opened != null) {
            synchronized (open) {
                open.add(opened);
            }
        }
    }

    synchronized void stop() {
        running = false;
        try {
            if (opener != null) {
                opener.interrupt();
                opener.join();
                opener = null;
            }
            later.clear();
            List<AutoCloseable> all;
            synchronized (open) {
                all = List.copyOf(open);
                open.clear();
            }
            // Each takes nothing more at once, and waits then for what it has begun.
            CompletableFuture.allOf(all.stream()
                            .map(opened -> CompletableFuture.runAsync(() -> close(opened), this::execute))
                            .toArray(CompletableFuture[]::new))
                    .join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** As {@link #stop()}, beside whatever else ends. */
    void stop(Runnable ended) {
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
        try {
            opened.close();
        } catch (Exception e) {
            LOG.error("{} does not end", opened, e);
        }
    }

    boolean isRunning() {
        return running;
    }
}
