package io.ratiskv.rabbitmq;

import io.ratiskv.rabbitmq.RouteStatus.State;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the state, the problems and the counters of a route, and logs its problems at a limited rate. Thread-safe. */
final class RouteMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(RabbitBridge.class);

    /** A problem is logged again after this time, and the problem of one message is reported for this long. */
    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

    private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    /** What can block a connected route. */
    enum Obstacle {
        BROKER,
        CLUSTER,
        SETTLEMENTS
    }

    final LongAdder returned = new LongAdder();
    final LongAdder duplicates = new LongAdder();
    final LongAdder rejected = new LongAdder();
    final LongAdder withoutId = new LongAdder();

    private final Route route;
    private final LongSupplier nanoTime;
    private final Map<Obstacle, String> obstacles = new EnumMap<>(Obstacle.class);
    private final Warnings routeWarnings = new Warnings();
    private final Warnings messageWarnings = new Warnings();

    /** Never {@code BLOCKED}, which is derived from the obstacles. */
    private State phase = State.CONNECTING;

    private @Nullable String phaseProblem;
    private @Nullable String messageProblem;
    private long messageProblemNanos;
    private long progressNanos;
    private boolean logsRecovery;
    private long carried;
    private int skipped;

    RouteMonitor(Route route, LongSupplier nanoTime) {
        this.route = route;
        this.nanoTime = nanoTime;
        this.progressNanos = nanoTime.getAsLong();
    }

    synchronized void connected() {
        phase = State.RUNNING;
        phaseProblem = null;
        obstacles.clear();
        recovered();
    }

    synchronized void disconnected(String problem) {
        hindered(problem);
        phase = State.CONNECTING;
        phaseProblem = problem;
    }

    synchronized void blocked(Obstacle obstacle, String problem) {
        hindered(problem);
        obstacles.put(obstacle, problem);
    }

    synchronized void unblocked(Obstacle obstacle) {
        if (obstacles.remove(obstacle) != null) {
            recovered();
        }
    }

    /** Reports a problem that affects one message, not the route. */
    synchronized void messageProblem(String problem) {
        messageWarnings.log(problem);
        messageProblem = problem;
        messageProblemNanos = nanoTime.getAsLong();
    }

    /** @param problem null if the route was closed */
    synchronized void stopped(@Nullable String problem) {
        if (state() == State.RUNNING) {
            progressNanos = nanoTime.getAsLong();
        }
        if (problem != null) {
            LOG.error("{}: stopped: {}", route.name(), problem);
        }
        phase = State.STOPPED;
        phaseProblem = problem;
    }

    synchronized void carried(int messages) {
        carried += messages;
        progressNanos = nanoTime.getAsLong();
    }

    synchronized void skipped(int messages) {
        skipped = messages;
    }

    private void hindered(String problem) {
        if (state() == State.RUNNING) {
            progressNanos = nanoTime.getAsLong();
        }
        logsRecovery |= routeWarnings.log(problem);
    }

    private void recovered() {
        if (logsRecovery && state() == State.RUNNING) {
            logsRecovery = false;
            LOG.info("{}: running again", route.name());
        }
    }

    private State state() {
        return phase == State.RUNNING && !obstacles.isEmpty() ? State.BLOCKED : phase;
    }

    synchronized RouteStatus status() {
        long now = nanoTime.getAsLong();
        State state = state();
        Optional<String> problem = switch (state) {
            case CONNECTING, STOPPED -> Optional.ofNullable(phaseProblem);
            case BLOCKED -> obstacles.values().stream().findFirst();
            case RUNNING -> Optional.ofNullable(now - messageProblemNanos < MINUTE_NANOS ? messageProblem : null);
        };
        return new RouteStatus(
                route,
                state,
                problem,
                carried,
                returned.sum(),
                duplicates.sum(),
                rejected.sum(),
                withoutId.sum(),
                state == State.RUNNING ? Duration.ZERO : Duration.ofNanos(now - progressNanos),
                skipped);
    }

    /**
     * Logs at most one warning a second, and the same one once a minute, because a queue can become full and free many
     * times a second.
     */
    private final class Warnings {
        private @Nullable String last;
        private long lastNanos;

        boolean log(String problem) {
            long now = nanoTime.getAsLong();
            if (last != null && now - lastNanos < (problem.equals(last) ? MINUTE_NANOS : LOG_INTERVAL_NANOS)) {
                return false;
            }
            LOG.warn("{}: {}", route.name(), problem);
            last = problem;
            lastNanos = now;
            return true;
        }
    }
}
