package io.ratiskv.client.internal.connection.threads;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Gives the free threads of a pool to the kinds of waiting tasks in rotation, so that a backlog of one kind does not
 * delay the others. It holds as many tasks as the pool's own queue. Thread-safe.
 */
public final class FairQueue {
    private final Executor pool;
    /** The kind that is served next comes first. */
    private final Map<Class<?>, Queue<Runnable>> waiting = new LinkedHashMap<>();

    /** @param pool must run every task */
    public FairQueue(Executor pool) {
        this.pool = pool;
    }

    public void execute(Class<?> kind, Runnable task) {
        synchronized (this) {
            waiting.computeIfAbsent(kind, absent -> new ArrayDeque<>()).add(task);
        }
        pool.execute(() -> next().run());
    }

    private Runnable next() {
        synchronized (this) {
            Map.Entry<Class<?>, Queue<Runnable>> first =
                    Map.Entry.copyOf(waiting.entrySet().iterator().next());
            waiting.remove(first.getKey());
            if (first.getValue().size() > 1) {
                waiting.put(first.getKey(), first.getValue());
            }
            return first.getValue().remove();
        }
    }
}
