package io.ratiskv.server.queue;

import io.ratiskv.server.queue.ColdRows.Range;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.Prefetcher;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cold messages of one queue, and the groups that cold messages hold in it. Only their counts are in memory. A
 * lookup that the counts can answer reads no row, so a queue without cold messages never reads the store.
 *
 * <p>Returned messages are copies; see {@link MessageTiers#warm}.
 */
final class ColdQueue {
    /** Many groups are read at the same time, and they share the cache. */
    private static final int GROUP_PAGE_ROWS = 16;

    /** In the row of a message, its tier and whether it has a failure reason precede the row that it has in memory. */
    static final int PLACE_AT = 2;

    // Positions in the row of totals.
    private static final int MESSAGES = 0;
    private static final int BLOCKED = 1;
    private static final int DELAYED = 2;
    private static final int READY_IN_GROUPS = 3;
    private static final int BYTES = 4;
    private static final int DEAD_LETTERS = 5;
    private static final int HELD_GROUPS = 6;
    private static final int DELIVERABLE_BY_PRIORITY = 7;

    private final MessageQueue queue;
    private final long number;
    private final ColdRows rows;
    private final long[] totals = new long[DELIVERABLE_BY_PRIORITY + MessageQueue.PRIORITY_MAX + 1];

    /** The first cold deliverable message of a priority. */
    record FirstDeliverable(long id, long sinceMillis) {}

    /** The first cold ready message of a group. */
    record FirstOfGroup(long id, boolean isDeliverable) {}

    ColdQueue(MessageQueue queue, long number, ColdRows rows) {
        this.queue = queue;
        this.number = number;
        this.rows = rows;
    }

    void restore() {
        byte[] row = rows.get(totalsKey());
        for (int i = 0; row != null && i < totals.length; i++) {
            totals[i] = ColdRows.number(row, i);
        }
    }

    /** The queue is deleted. It has no messages, but dead letters in other queues may still hold its groups. */
    void forget() {
        if (heldGroups() > 0) {
            rows.delete(totalsKey());
        }
    }

    int messages() {
        return (int) totals[MESSAGES];
    }

    int ready() {
        return messages() - delayed();
    }

    int blocked() {
        return (int) totals[BLOCKED];
    }

    int delayed() {
        return (int) totals[DELAYED];
    }

    long bytes() {
        return totals[BYTES];
    }

    int deadLetters() {
        return (int) totals[DEAD_LETTERS];
    }

    int heldGroups() {
        return (int) totals[HELD_GROUPS];
    }

    boolean hasDeliverable() {
        return ready() > blocked();
    }

    /** Writes the rows of a message whose tier is set. */
    void add(QueuedMessage message) {
        byte[] place = QueueRows.place(message, "");
        byte[] row = ByteBuffer.allocate(PLACE_AT + place.length)
                .put(message.tier)
                .put((byte) (message.hasReason ? 1 : 0))
                .put(place)
                .array();
        Range all = all();
        rows.put(all, all.key(message.id), row);
        boolean isDeliverable = message.tier == QueuedMessage.COLD_DELIVERABLE;
        if (isDeliverable) {
            Range line = deliverable(message.priority);
            rows.put(line, line.key(message.id), ColdRows.row(message.sinceMillis));
        }
        if (isReadyInGroup(message)) {
            Range group = group(message.group);
            rows.put(group, group.key(message.id), new byte[] {message.tier});
        }
        count(message, 1);
    }

    void remove(QueuedMessage message) {
        Range all = all();
        byte[] key = all.key(message.id);
        if (rows.isDeleted(key)) {
            throw new IllegalStateException("message " + message.id + " is in memory already");
        }
        rows.delete(all, key);
        if (message.tier == QueuedMessage.COLD_DELIVERABLE) {
            Range line = deliverable(message.priority);
            rows.delete(line, line.key(message.id));
        }
        if (isReadyInGroup(message)) {
            Range group = group(message.group);
            rows.delete(group, group.key(message.id));
        }
        count(message, -1);
    }

    private static boolean isReadyInGroup(QueuedMessage message) {
        return message.state == MessageState.READY && message.hasGroup();
    }

    private void count(QueuedMessage message, int sign) {
        totals[MESSAGES] += sign;
        if (message.tier == QueuedMessage.COLD_DELIVERABLE) {
            totals[DELIVERABLE_BY_PRIORITY + message.priority] += sign;
        } else {
            totals[message.state == MessageState.READY ? BLOCKED : DELAYED] += sign;
        }
        totals[READY_IN_GROUPS] += isReadyInGroup(message) ? sign : 0;
        totals[BYTES] += (long) sign * message.bytes;
        totals[DEAD_LETTERS] += message.sentTo.equals(queue.id) ? 0 : sign;
        saveTotals();
    }

    private void saveTotals() {
        byte[] row = ColdRows.sum(null, totals);
        if (row == null) {
            rows.delete(totalsKey());
        } else {
            rows.put(totalsKey(), row);
        }
    }

    /** The message that an index names. */
    QueuedMessage message(long id) {
        byte[] row = rows.get(all().key(id));
        if (row == null) {
            throw QueueRows.corrupt("an index row without its message");
        }
        return decode(id, row);
    }

    private QueuedMessage decode(long id, byte[] row) {
        QueuedMessage message = QueueLoader.waitingMessage(queue, id, row, PLACE_AT);
        message.tier = row[0];
        message.hasReason = hasReason(row);
        return message;
    }

    static boolean hasReason(byte[] row) {
        return row[1] != 0;
    }

    /** The messages from this id on, ascending. Invalid after the next change. */
    Iterator<QueuedMessage> from(long firstId) {
        if (messages() == 0) {
            return Collections.emptyIterator();
        }
        Range all = all();
        Iterator<Map.Entry<byte[], byte[]>> found = rows.from(all, all.key(Math.max(0, firstId)));
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return found.hasNext();
            }

            @Override
            public QueuedMessage next() {
                Map.Entry<byte[], byte[]> row = found.next();
                return decode(all.number(row.getKey(), 0), row.getValue());
            }
        };
    }

    @Nullable
    FirstDeliverable firstDeliverable(int priority) {
        if (totals[DELIVERABLE_BY_PRIORITY + priority] == 0) {
            return null;
        }
        Range line = deliverable(priority);
        Map.Entry<byte[], byte[]> first = rows.first(line);
        if (first == null) {
            throw QueueRows.corrupt("fewer messages than they count");
        }
        return new FirstDeliverable(line.number(first.getKey(), 0), ColdRows.number(first.getValue(), 0));
    }

    @Nullable
    FirstOfGroup firstOf(String name) {
        if (totals[READY_IN_GROUPS] == 0) {
            return null;
        }
        Range group = group(name);
        Map.Entry<byte[], byte[]> first = rows.first(group);
        return first == null
                ? null
                : new FirstOfGroup(
                        group.number(first.getKey(), 0), first.getValue()[0] == QueuedMessage.COLD_DELIVERABLE);
    }

    /** Adds the reads that determine the next message of a group, unless the name is empty. */
    void prefetchGroup(String name, Prefetcher.Batch reads) {
        if (!name.isEmpty() && totals[READY_IN_GROUPS] > 0) {
            rows.prefetchFirst(group(name), reads);
        }
        if (!name.isEmpty() && heldGroups() > 0) {
            rows.prefetch(holdKey(number, name), reads);
        }
    }

    /** Counts the ready messages of a group, up to a limit. */
    int readyIn(String name, int limit) {
        if (totals[READY_IN_GROUPS] == 0) {
            return 0;
        }
        Range group = group(name);
        int count = 0;
        for (Iterator<?> ready = rows.from(group, group.prefix()); count < limit && ready.hasNext(); ready.next()) {
            count++;
        }
        return count;
    }

    boolean isHeld(String group) {
        return heldGroups() > 0 && rows.get(holdKey(number, group)) != null;
    }

    /**
     * Adds to what holds a group; negative values subtract.
     *
     * @param failedId of the delayed message that holds it; a group has at most one
     * @return the change of {@link #heldGroups}
     */
    int changeHold(String group, long failedId, int deadLetters) {
        byte[] key = holdKey(number, group);
        byte[] before = heldGroups() == 0 ? null : rows.get(key);
        byte[] after = ColdRows.sum(before, failedId, deadLetters);
        if (after == null) {
            rows.delete(holds(number), key);
        } else {
            rows.put(holds(number), key, after);
        }
        int change = (after == null ? 0 : 1) - (before == null ? 0 : 1);
        totals[HELD_GROUPS] += change;
        saveTotals();
        return change;
    }

    /** Deletes the hold of a dead letter on a queue that no longer exists. */
    static void dropHold(ColdRows rows, long queue, String group) {
        rows.delete(holds(queue), holdKey(queue, group));
    }

    /** The first held groups, each with the id of its failed message or 0. */
    NavigableMap<String, Long> firstHolds(int limit) {
        NavigableMap<String, Long> found = new TreeMap<>();
        if (heldGroups() == 0) {
            return found;
        }
        Range holds = holds(number);
        Iterator<Map.Entry<byte[], byte[]>> all = rows.from(holds, holds.prefix());
        while (found.size() < limit && all.hasNext()) {
            Map.Entry<byte[], byte[]> row = all.next();
            int at = holds.prefix().length;
            String group = new String(row.getKey(), at, row.getKey().length - at, StandardCharsets.UTF_16BE);
            found.put(group, ColdRows.number(row.getValue(), 0));
        }
        return found;
    }

    private byte[] totalsKey() {
        return KeyLayout.row(ColdRows.QUEUE_TOTALS, number);
    }

    private Range all() {
        return new Range(KeyLayout.row(ColdRows.MESSAGE, number), ColdRows.PAGE_ROWS);
    }

    private Range deliverable(int priority) {
        return new Range(KeyLayout.row(ColdRows.DELIVERABLE, number, priority), ColdRows.PAGE_ROWS);
    }

    private Range group(String group) {
        byte[] name = group.getBytes(StandardCharsets.UTF_8);
        return new Range(
                ByteBuffer.allocate(QueueRows.NAME_AT + Short.BYTES + name.length)
                        .put(KeyLayout.row(ColdRows.GROUP, number))
                        .putShort((short) name.length)
                        .put(name)
                        .array(),
                GROUP_PAGE_ROWS,
                (key, row) -> messageKey(number, key));
    }

    /** The key of the message whose id ends the key of an index. */
    static byte[] messageKey(long queue, byte[] indexKey) {
        return KeyLayout.row(ColdRows.MESSAGE, queue, ByteBuffer.wrap(indexKey).getLong(indexKey.length - Long.BYTES));
    }

    private static Range holds(long queue) {
        return new Range(KeyLayout.row(ColdRows.HOLD, queue), ColdRows.PAGE_ROWS);
    }

    /** In UTF-16, so that the rows sort as the strings in memory do. */
    private static byte[] holdKey(long queue, String group) {
        byte[] name = group.getBytes(StandardCharsets.UTF_16BE);
        return ByteBuffer.allocate(QueueRows.NAME_AT + name.length)
                .put(KeyLayout.row(ColdRows.HOLD, queue))
                .put(name)
                .array();
    }
}
