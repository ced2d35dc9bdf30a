package io.ratiskv.jepsen.checker;

import java.util.HashSet;
import java.util.Set;

/**
 * Adds edges from all readers of a version to the transactions that directly overwrote it. With several writers the
 * edges pass through a helper node, so their number is the sum of readers and writers, not the product. A reader that
 * is also one of the writers gets direct edges to the others, because through the helper it would precede itself.
 */
final class NextWriters {
    private final TxnGraph graph;
    private final int key;
    private final Set<Integer> writers = new HashSet<>();
    private int[] writer = new int[4];
    private long[] value = new long[4];
    private int count;
    private int helper = -1;

    NextWriters(TxnGraph graph, int key) {
        this.graph = graph;
        this.key = key;
    }

    /** Call before the first {@link #readBy}. */
    void add(int newWriter, long newValue) {
        if (count == writer.length) {
            writer = java.util.Arrays.copyOf(writer, 2 * count);
            value = java.util.Arrays.copyOf(value, 2 * count);
        }
        writers.add(newWriter);
        writer[count] = newWriter;
        value[count++] = newValue;
    }

    void readBy(int reader) {
        if (count <= 1 || writers.contains(reader)) {
            for (int i = 0; i < count; i++) {
                graph.add(reader, writer[i], TxnGraph.RW, key, value[i]);
            }
            return;
        }
        if (helper < 0) {
            helper = graph.newHelper();
            for (int i = 0; i < count; i++) {
                graph.add(helper, writer[i], TxnGraph.ON, key, value[i]);
            }
        }
        graph.add(reader, helper, TxnGraph.RW, key, 0);
    }
}
