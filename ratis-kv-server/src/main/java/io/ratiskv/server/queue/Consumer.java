package io.ratiskv.server.queue;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A registered consumer of one queue, and the messages that it holds. Its oldest deliveries, one for each of its
 * workers, count as running; the others wait in its prefetch buffer.
 */
final class Consumer {
    private static final long NO_TOKEN = Long.MAX_VALUE;

    final long id;
    final MessageQueue queue;
    final long lease;
    /** How many messages it works on at a time. */
    int workers;

    /** For display. */
    final String name;

    int prefetch;

    /**
     * How many suspects it may hold together. From log format 6 on, each suspect that it survives adds one, so the
     * number doubles with each round of attempts. A crash ends the consumer, and its successor begins with one again.
     */
    int suspectsMax = 1;

    /** Set if it has ended while the messages that it holds are still to be taken back. */
    @Nullable
    Ending ending;

    /**
     * @param lastToken the greatest token that it held when it ended. Identifies it, since its id may be registered
     *     again
     * @param failed how many of its oldest messages it was handling when it died
     */
    record Ending(long lastToken, int failed) {}
    /** By token. Changed by {@link #add} and {@link #remove} only. */
    final NavigableMap<Long, QueuedMessage> held = new TreeMap<>();

    /** The least token that is not running. */
    private long firstBuffered = NO_TOKEN;

    /** Either none of the held messages are suspects, or all. A message does not become one while it is held. */
    private int suspects;

    Consumer(long id, MessageQueue queue, long lease, int workers, int prefetch, String name) {
        this.id = id;
        this.queue = queue;
        this.lease = lease;
        this.workers = workers;
        this.prefetch = prefetch;
        this.name = name;
    }

    boolean hasEnded() {
        return ending != null;
    }

    boolean hasCapacity() {
        return held.size() < prefetch && suspects < suspectsMax;
    }

    /** Whether the message may join those that it holds: suspects run apart from all other messages. */
    boolean accepts(QueuedMessage message) {
        if (!message.isSuspect()) {
            return suspects == 0;
        }
        return held.isEmpty()
                || (suspects > 0
                        && !message.mustRunAlone()
                        && !held.firstEntry().getValue().mustRunAlone());
    }

    boolean isRunning(QueuedMessage message) {
        return message.token < firstBuffered;
    }

    /** Tokens come in any order while the rows are loaded. */
    void add(QueuedMessage message) {
        held.put(message.token, message);
        suspects += message.isSuspect() ? 1 : 0;
        if (held.size() > workers && message.token < firstBuffered) {
            firstBuffered = held.lowerKey(firstBuffered);
        }
    }

    /** Returns the buffered message that runs in its place, if any. */
    @Nullable
    QueuedMessage remove(QueuedMessage message) {
        held.remove(message.token);
        suspects -= message.isSuspect() ? 1 : 0;
        if (firstBuffered == NO_TOKEN || message.token > firstBuffered) {
            return null;
        }
        QueuedMessage started = held.get(firstBuffered);
        Long next = held.higherKey(firstBuffered);
        firstBuffered = next == null ? NO_TOKEN : next;
        return started;
    }

    /** Returns the buffered messages that run from now on. */
    List<QueuedMessage> changeWorkers(int newWorkers) {
        long before = firstBuffered;
        workers = newWorkers;
        firstBuffered = held.keySet().stream().skip(workers).findFirst().orElse(NO_TOKEN);
        return firstBuffered > before
                ? List.copyOf(held.subMap(before, firstBuffered).values())
                : List.of();
    }
}
