package io.ratiskv.client.internal.support;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

/** Keeps the urgent items of a queue ahead of the others, and both in their order of arrival. */
public final class Overtaking {
    private Overtaking() {}

    public static <T> void add(Deque<T> queue, T item, Predicate<T> urgent) {
        if (queue.isEmpty() || !urgent.test(item)) {
            queue.add(item);
            return;
        }
        Deque<T> ahead = new ArrayDeque<>();
        while (!queue.isEmpty() && urgent.test(queue.element())) {
            ahead.push(queue.remove());
        }
        queue.push(item);
        ahead.forEach(queue::push);
    }
}
