package io.ratiskv.client.link;

import io.ratiskv.client.link.LinkStatus.State;
import io.ratiskv.protocol.retry.ExponentialBackoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Carrier} of one route with backoff after failures, and reports its status to any thread. */
final class RouteRunner implements Runnable {
    private static final System.Logger LOG = System.getLogger("io.ratiskv.client");
    private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(100), Duration.ofSeconds(5));

    /** Lets the process that has won a conflict work undisturbed. */
    private static final long CONFLICT_PAUSE_MILLIS = 2_000;

    private final LinkRoute route;
    private final Carrier carrier;
    private final CountDownLatch closing;
    private final Instant startedAt = Instant.now();

    private long conflicts;
    private long waiting;
    private long measuredRevision;
    private @Nullable Instant oldestAt;
    private @Nullable Instant completeAt;

    /** The only state that other threads read. Its lag is computed on demand. */
    private volatile LinkStatus published;

    RouteRunner(LinkRoute route, Carrier carrier, CountDownLatch closing) {
        this.route = route;
        this.carrier = carrier;
        this.closing = closing;
        this.published =
                new LinkStatus(route, State.STARTING, Optional.empty(), 0, 0, 0, Optional.empty(), Duration.ZERO);
    }

    @Override
    public void run() {
        Optional<String> reason = Optional.empty();
        try {
            carryUntilClosed();
        } catch (InterruptedException closed) {
            LOG.log(System.Logger.Level.DEBUG, route.key() + ": interrupted while closing");
        } catch (RouteException stopped) {
            reason = Optional.ofNullable(stopped.getMessage());
        } catch (RuntimeException | Error fault) {
            LOG.log(System.Logger.Level.ERROR, route.key() + ": internal error", fault);
            reason = Optional.of("internal error: " + fault);
        } finally {
            // After an interrupt, the release would not wait for the source, and could be taken for a crash.
            Thread.interrupted();
            carrier.release();
            report(State.STOPPED, reason);
        }
    }

    private void carryUntilClosed() throws InterruptedException {
        long checkAtNanos = System.nanoTime();
        int failures = 0;
        long pauseMillis = 0;
        while (!closing.await(pauseMillis, TimeUnit.MILLISECONDS)) {
            long carriedBefore = carrier.carried();
            try {
                if (System.nanoTime() - checkAtNanos >= 0) {
                    carrier.check().ifPresent(this::measured);
                    checkAtNanos = System.nanoTime() + CHECK_INTERVAL_NANOS;
                }
                carrier.carry();
                worked();
                failures = 0;
                pauseMillis = 0;
            } catch (RouteException failure) {
                if (closing.getCount() == 0) {
                    return;
                }
                failures = carrier.carried() > carriedBefore ? 0 : failures + 1;
                long pauseMillisMax = switch (failure.kind()) {
                    case STOPPED -> throw failure;
                    case CONFLICT -> {
                        yielded();
                        yield CONFLICT_PAUSE_MILLIS;
                    }
                    case BLOCKED, WAITING -> {
                        report(State.BLOCKED, Optional.ofNullable(failure.getMessage()));
                        yield BACKOFF.delay(failures).toMillis();
                    }
                };
                if (!failure.keepsMessages()) {
                    carrier.release();
                }
                pauseMillis = ThreadLocalRandom.current().nextLong(pauseMillisMax / 2, pauseMillisMax);
            }
        }
    }

    private void measured(Source.Backlog backlog) {
        waiting = backlog.messages();
        // Messages that another process holds without carrying them have no age here.
        if (backlog.held() == 0 || carrier.revision() != measuredRevision) {
            oldestAt = Instant.now().minus(backlog.age());
        }
        measuredRevision = carrier.revision();
    }

    /** A release resets the age of a message, so the lag is taken from the source only while nothing is blocked. */
    private void worked() {
        Optional<String> refusal = carrier.refusal();
        if (refusal.isEmpty()) {
            completeAt = oldestAt;
        }
        report(refusal.isEmpty() ? State.RUNNING : State.BLOCKED, refusal);
    }

    private void yielded() {
        conflicts++;
        worked();
    }

    private void report(State state, Optional<String> problem) {
        published = new LinkStatus(
                route,
                state,
                problem,
                carrier.carried(),
                conflicts,
                waiting,
                Optional.ofNullable(completeAt),
                Duration.ZERO);
    }

    LinkStatus status() {
        LinkStatus last = published;
        Duration lag = Duration.between(last.completeAt().orElse(startedAt), Instant.now());
        return new LinkStatus(
                route,
                last.state(),
                last.problem(),
                last.carried(),
                last.conflicts(),
                last.waiting(),
                last.completeAt(),
                lag.isNegative() ? Duration.ZERO : lag);
    }
}
