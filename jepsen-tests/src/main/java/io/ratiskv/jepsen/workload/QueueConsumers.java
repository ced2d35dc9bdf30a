package io.ratiskv.jepsen.workload;

import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs every kind of consumer that the client offers, each on its own thread: handlers, and loops that receive one
 * message at a time. Every few seconds, each is closed with its unsettled deliveries and reopened.
 */
final class QueueConsumers {
    static final String DEAD_SUFFIX = ".dead";

    private static final int TURN_MIN_MILLIS = 500;
    private static final int TURN_SPAN_MILLIS = 3_500;
    private static final Duration TIMEOUT = Duration.ofMillis(200);
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long STOP_TIMEOUT_MILLIS = TimeUnit.SECONDS.toMillis(30);

    /** The client warns of each handler that fails; here they do so on purpose. */
    private static final Logger CLIENT = Logger.getLogger("io.ratiskv.client");

    private final QueueWorkload workload;
    private final List<QueueSpec> queues;
    private final List<Thread> threads = new ArrayList<>();
    private final Set<String> defined = ConcurrentHashMap.newKeySet();
    private final QueueLeases leases;
    private final PausedConsumer paused;
    /** Nothing goes wrong on purpose any more. */
    private volatile boolean calm;

    private volatile boolean over;

    QueueConsumers(QueueWorkload workload, List<QueueSpec> queues) {
        this.workload = workload;
        this.queues = queues;
        this.leases = new QueueLeases(workload);
        this.paused = new PausedConsumer(workload);
        CLIENT.setLevel(Level.SEVERE);
    }

    /** What a thread does until its turn is over. */
    private interface Turn {
        void take(RecordedWorkload<QueueRequest, QueueResponse>.Session session, String queue, long endNanos)
                throws InterruptedException;
    }

    /** Starts all threads, the first time; then returns whether all queues are there, after a short wait if not. */
    synchronized boolean isReady() {
        if (threads.isEmpty()) {
            start("leases", leases::watch);
            start("paused", paused::run);
            for (QueueSpec queue : queues) {
                consume(queue, this::handle);
                consume(queue, this::take);
                start(
                        queue.name() + DEAD_SUFFIX,
                        () -> turns(Optional.empty(), queue.name() + DEAD_SUFFIX, this::take));
            }
        }
        return defined.size() == queues.size();
    }

    private void consume(QueueSpec queue, Turn turn) {
        start(queue.name(), () -> turns(Optional.of(queue), queue.name(), turn));
    }

    private void start(String name, Runnable work) {
        Thread thread = new Thread(work, "consumes-" + name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    /** A service defines its queue when it starts. */
    private void turns(Optional<QueueSpec> defines, String queue, Turn turn) {
        RecordedWorkload<QueueRequest, QueueResponse>.Session session = workload.newSession();
        while (!over) {
            try {
                if (defines.isPresent() && !define(session, defines.get())) {
                    continue;
                }
                long millis = TURN_MIN_MILLIS + (long) session.random().nextInt(TURN_SPAN_MILLIS);
                turn.take(session, queue, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
            } catch (KvException e) {
                // No member is responding, or the queue does not exist yet.
                LockSupport.parkNanos(REST_NANOS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private boolean define(RecordedWorkload<QueueRequest, QueueResponse>.Session session, QueueSpec queue) {
        QueueRequest.Define request = new QueueRequest.Define(queue.name(), queue.messagesMax(), queue.failuresMax());
        boolean isThere = session.call("define", request, () -> {
                    session.client().queues().define(queue);
                    return new QueueResponse.Done();
                })
                .ok();
        if (isThere) {
            defined.add(queue.name());
        }
        return isThere;
    }

    private boolean continues(long endNanos) {
        return !over && (calm || System.nanoTime() - endNanos < 0);
    }

    private void handle(RecordedWorkload<QueueRequest, QueueResponse>.Session session, String queue, long endNanos) {
        int workers = 1 + session.random().nextInt(3);
        QueueHandler handler = new QueueHandler(workload, queue, () -> calm);
        Consume consume = Consume.from(queue)
                .workers(workers)
                .prefetch(workers + session.random().nextInt(3));
        ConsumeHandle consumer = session.client().queues().consume(consume, handler);
        try {
            while (continues(endNanos)) {
                LockSupport.parkNanos(REST_NANOS);
            }
            handler.closes();
        } finally {
            consumer.close(Duration.ZERO);
        }
    }

    private void take(RecordedWorkload<QueueRequest, QueueResponse>.Session session, String queue, long endNanos)
            throws InterruptedException {
        Consume consume = Consume.from(queue).prefetch(1 + session.random().nextInt(3));
        QueueWork work = new QueueWork(workload, session, queue);
        try (Deliveries deliveries = session.client().queues().take(consume)) {
            while (continues(endNanos)) {
                Optional<Delivery> delivery = deliveries.poll(TIMEOUT);
                if (delivery.isPresent()) {
                    work.on(delivery.get(), calm);
                }
            }
            Optional<Delivery> unsettled = deliveries.poll(Duration.ZERO);
            if (unsettled.isPresent()) {
                work.receive(unsettled.get().message());
                work.givesBack(unsettled.get().message().token());
            }
        }
    }

    /** Everything that is left can be worked on now, quickly. */
    void calm() {
        calm = true;
    }

    /** Closes them all. */
    void stop() {
        over = true;
        List<Thread> all;
        synchronized (this) {
            all = List.copyOf(threads);
        }
        try {
            for (Thread thread : all) {
                thread.join(STOP_TIMEOUT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while consumers stopped", e);
        }
    }

    List<Call<QueueRequest, QueueResponse>> callsOfProcess() {
        return paused.calls();
    }

    boolean isCalm() {
        return calm || over;
    }

    boolean isOver() {
        return over;
    }
}
