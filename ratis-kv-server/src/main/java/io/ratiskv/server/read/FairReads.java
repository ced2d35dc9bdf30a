package io.ratiskv.server.read;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Shares a pool's threads between connections, so that a backlog of scans delays only its own clients. Connections take
 * turns. Those whose last turn was short get further turns in between, the newest first, as the sparse flows of FQ-CoDel
 * do. Within a connection, started ranges alternate with new ones, so that some finish however many wait. All tasks other
 * than ranges count as one connection.
 *
 * <p>Thread-safe.
 */
public final class FairReads implements Executor {
    private static final long SHORT_NANOS_MAX = 10_000_000;
    private static final int LIGHT_TURNS_MAX = 3;

    private static final class Client {
        final Deque<Runnable> fresh = new ArrayDeque<>(1);
        final Deque<Runnable> started = new ArrayDeque<>(1);
        boolean tookStarted;
        volatile boolean isLight = true;

        Runnable take() {
            tookStarted = fresh.isEmpty() || (!tookStarted && !started.isEmpty());
            return (tookStarted ? started : fresh).remove();
        }
    }

    private final Executor pool;
    private final LongSupplier nanoTime;
    private final Map<Object, Client> clients = new WeakHashMap<>();
    // The clients that have tasks, and those of them that were light when they were added.
    private final Set<Client> turns = new LinkedHashSet<>();
    private final Deque<Client> light = new ArrayDeque<>();
    private int lightTurns;

    /** @param pool bounds the waiting tasks, and runs them on other threads */
    public FairReads(Executor pool, LongSupplier nanoTime) {
        this.pool = pool;
        this.nanoTime = nanoTime;
    }

    @Override
    public synchronized void execute(Runnable task) {
        pool.execute(this::runNext);
        RangeTask range = task instanceof RangeTask own ? own : null;
        Client client = clients.computeIfAbsent(range == null ? this : range.sender(), any -> new Client());
        (range != null && range.isStarted() ? client.started : client.fresh).add(task);
        if (turns.add(client) && client.isLight) {
            light.addLast(client);
        }
    }

    private void runNext() {
        Client client;
        Runnable task;
        synchronized (this) {
            client = nextClient();
            task = client.take();
            turns.remove(client);
            if (!(client.fresh.isEmpty() && client.started.isEmpty()) && turns.add(client) && client.isLight) {
                light.addFirst(client);
            }
        }
        long begun = nanoTime.getAsLong();
        task.run();
        client.isLight = nanoTime.getAsLong() - begun <= SHORT_NANOS_MAX;
    }

    private Client nextClient() {
        while (lightTurns < LIGHT_TURNS_MAX && !light.isEmpty()) {
            Client client = light.removeLast();
            if (client.isLight) {
                lightTurns++;
                return client;
            }
        }
        lightTurns = 0;
        Client client = turns.iterator().next();
        light.remove(client);
        return client;
    }
}
