package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Merges several collections of messages, each in ascending order of id. Each step inspects all collections, so there
 * should be few.
 */
final class MergedById implements Iterator<QueuedMessage> {
    private final List<Source> sources = new ArrayList<>();

    /** What is left of one collection. */
    private static final class Source {
        private final Iterator<QueuedMessage> rest;
        private QueuedMessage next;

        Source(Iterator<QueuedMessage> rest) {
            this.rest = rest;
            this.next = rest.next();
        }
    }

    void add(Collection<QueuedMessage> ascending) {
        add(ascending.iterator());
    }

    void add(Iterator<QueuedMessage> ascending) {
        if (ascending.hasNext()) {
            sources.add(new Source(ascending));
        }
    }

    @Override
    public boolean hasNext() {
        return !sources.isEmpty();
    }

    @Override
    public QueuedMessage next() {
        if (sources.isEmpty()) {
            throw new NoSuchElementException();
        }
        Source least = sources.get(0);
        for (Source source : sources) {
            least = source.next.id < least.next.id ? source : least;
        }
        QueuedMessage next = least.next;
        if (least.rest.hasNext()) {
            least.next = least.rest.next();
        } else {
            sources.remove(least);
        }
        return next;
    }
}
