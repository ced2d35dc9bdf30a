package io.ratiskv.server.queue;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All consumers, by id and by the lease with which they end. The caller decides what becomes of their messages. */
final class ConsumerTable {
    private final QueueRows rows;
    private final NavigableMap<Long, Consumer> byId = new TreeMap<>();
    private final Map<Long, NavigableMap<Long, Consumer>> byLease = new LinkedHashMap<>();
    /** Ended consumers whose messages are still to be taken back, by their last token. */
    private final NavigableMap<Long, Consumer> ended = new TreeMap<>();

    long totalPrefetch;

    ConsumerTable(QueueRows rows) {
        this.rows = rows;
    }

    @Nullable
    Consumer find(long id) {
        return byId.get(id);
    }

    /** Returns how much of the wanted prefetch the other consumers leave to this one. */
    int allowedPrefetch(long id, int wanted) {
        Consumer known = byId.get(id);
        long left = QueueBounds.TOTAL_PREFETCH_MAX - totalPrefetch + (known == null ? 0 : known.prefetch);
        return (int) Math.min(wanted, Math.max(left, QueueBounds.PREFETCH_ALWAYS_ALLOWED));
    }

    /** Registers a consumer, or changes the prefetch of one that is registered. */
    void open(Consumer asked, int consumersMax) {
        Consumer known = byId.get(asked.id);
        if (known == null && byId.size() >= consumersMax) {
            throw QueueRefusedException.tooMany("consumers", consumersMax);
        }
        if (known == null) {
            add(asked);
        } else {
            totalPrefetch += asked.prefetch - known.prefetch;
            known.prefetch = asked.prefetch;
            known.queue.updateCapacity(known);
        }
        rows.changed(known == null ? asked : known);
    }

    void add(Consumer consumer) {
        byId.put(consumer.id, consumer);
        totalPrefetch += consumer.prefetch;
        byLease.computeIfAbsent(consumer.lease, any -> new TreeMap<>()).put(consumer.id, consumer);
        consumer.queue.updateCapacity(consumer);
    }

    void remove(Consumer consumer) {
        if (byId.remove(consumer.id) != null) {
            totalPrefetch -= consumer.prefetch;
        }
        byLease.computeIfPresent(consumer.lease, (lease, others) -> {
            others.remove(consumer.id);
            return others.isEmpty() ? null : others;
        });
        consumer.queue.leaves(consumer);
        rows.gone(consumer);
    }

    /** Keeps a removed consumer until a later entry takes back its messages. */
    void deferTakeBack(Consumer consumer, int failed) {
        Consumer.Ending ending = new Consumer.Ending(consumer.held.lastKey(), failed);
        addEnded(consumer, ending);
        rows.ended(consumer, ending);
    }

    void addEnded(Consumer consumer, Consumer.Ending ending) {
        consumer.ending = ending;
        ended.put(ending.lastToken(), consumer);
    }

    int endedCount() {
        return ended.size();
    }

    boolean hasEnded() {
        return !ended.isEmpty();
    }

    /** Removes the ended consumer with the oldest deliveries; there must be one. */
    Consumer takeEnded() {
        Map.Entry<Long, Consumer> first = ended.pollFirstEntry();
        rows.endedGone(first.getValue().id, first.getKey());
        return first.getValue();
    }

    /** Drops the ended consumers of a deleted queue. */
    void forgetEnded(MessageQueue queue) {
        Iterator<Map.Entry<Long, Consumer>> all = ended.entrySet().iterator();
        while (all.hasNext()) {
            Map.Entry<Long, Consumer> next = all.next();
            if (next.getValue().queue == queue) {
                rows.endedGone(next.getValue().id, next.getKey());
                all.remove();
            }
        }
    }

    /** By id. */
    List<Consumer> all() {
        return List.copyOf(byId.values());
    }

    /** By id. */
    List<Consumer> ofLease(long lease) {
        Map<Long, Consumer> found = byLease.get(lease);
        return found == null ? List.of() : List.copyOf(found.values());
    }

    int size() {
        return byId.size();
    }
}
