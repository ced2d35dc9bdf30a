package io.ratiskv.server.queue;

import io.ratiskv.server.queue.KnownIds.KnownId;
import io.ratiskv.server.queue.LeakedHolds.LeakedHold;
import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreException;
import io.ratiskv.server.storage.StoreSnapshot;
import io.ratiskv.server.work.EntryWork;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes queues to the store's rows; {@link QueueLoader} reads them. The rows lie before those of leases: builds that
 * do not know queues never read them.
 *
 * <p>Gathers what one entry changes. A message that comes and goes within one leaves no row behind.
 */
final class QueueRows {
    static final byte[] COUNTERS = {'A'};
    /** Of a queue; with a name behind its number: that it is bound to this topic. */
    static final char QUEUE = 'B';

    /** Of a consumer; with its last token behind its id: of an ended one whose messages are still to be taken back. */
    static final char CONSUMER = 'C';

    static final char KNOWN_ID = 'D';
    /** Of a message in memory; {@link ColdRows} has the others. */
    static final char PLACE = 'E';

    static final char BODY = 'F';
    /** See {@link LeakedHolds}. Between the rows of leases and those of fences, where no older build reads. */
    static final char LEAKED_HOLD = 'N';

    /** Of a topic's definition: the number 0 and the topic's name. From log format 7 on. */
    static final char TOPIC = 'Y';

    /** Replaces the code of {@link Unrouted} in that row; see {@link TopicTable}. From log format 9 on. */
    static final int IDLE_BROADCAST = 3;

    /** See {@link WithheldQueues}: the number 0 and the name of a binding. From log format 7 on. */
    static final char WITHHELD = 'Z';

    /** The first byte of the row of a binding that lists owners. */
    static final byte WITH_OWNERS = 1;

    /** The bits of the byte in a queue's row that says whether it is paused. */
    static final int PAUSED = 1;

    /** {@link MessageQueue#evictsTo} follows that byte. From log format 9 on. */
    static final int EVICTING = 2;

    /** Precedes the number of a copy that needs two bytes. From log format 8 on. */
    static final byte WIDE_COPY = -1;

    /** Precedes the digest of a message id in the key of its row; never occurs in UTF-8. */
    static final byte DIGEST_MARK = (byte) 0xFF;

    /** The approximate size of an unsaved row: its key and encoder in the map, and later its bytes in the batch. */
    static final long UNSAVED_ROW_BYTES = 256;

    /** Of a topic or a message id, in the key of its row. */
    static final int NAME_AT = 1 + Long.BYTES;

    private static final byte[] NOTHING = {0};

    /** Rows by their keys; null: to be deleted. In order of the first change. */
    private final Map<ByteBuffer, Value> rows = new LinkedHashMap<>();

    /** Failure reasons that are not in the store yet, by message id. */
    private final Map<Long, String> newReasons = new LinkedHashMap<>();

    /** Messages with greater ids have never had a row. */
    long lastSavedMessage;

    private boolean countersChanged;

    /** {@link MessageTable} charges the rows of messages and their ids, because cooling changes those too. */
    private final EntryWork work;

    QueueRows(EntryWork work) {
        this.work = work;
    }

    /** What is written when the entry is: the object's last state; null: the row is deleted. */
    private interface Value {
        byte @Nullable [] encode(RocksStore store);
    }

    static byte[] bodyKey(long message) {
        return KeyLayout.row(BODY, message);
    }

    void changed(MessageQueue queue) {
        work.charge(EntryWork.ROW_CHANGED);
        rows.put(ByteBuffer.wrap(KeyLayout.row(QUEUE, queue.id.number())), store -> queue(queue));
    }

    void gone(MessageQueue queue) {
        work.charge(EntryWork.ROW_CHANGED);
        delete(KeyLayout.row(QUEUE, queue.id.number()));
    }

    /**
     * The row of a binding to everything is a zero, as in log format 4; otherwise the patterns follow the zero. If any
     * pattern has an owner, the row begins with {@link #WITH_OWNERS}, and each pattern is followed by its owner.
     */
    void bound(String topic, MessageQueue queue, NavigableMap<String, Long> patterns) {
        work.charge(EntryWork.ROW_CHANGED); // The row is encoded once for all its changes.
        rows.put(
                ByteBuffer.wrap(named(QUEUE, queue.id.number(), topic)),
                store -> encoded(row -> {
                    boolean owned = patterns.values().stream().anyMatch(owner -> owner != BindingOwner.UNKNOWN);
                    boolean implicit = !owned && patterns.size() == 1 && patterns.containsKey(TopicBindings.ALL);
                    Map<String, Long> listed = implicit ? Map.of() : patterns;
                    row.writeByte(owned ? WITH_OWNERS : 0);
                    for (Map.Entry<String, Long> pattern : listed.entrySet()) {
                        row.writeUTF(pattern.getKey());
                        if (owned) {
                            row.writeLong(pattern.getValue());
                        }
                    }
                }));
    }

    void unbound(String topic, MessageQueue queue) {
        work.charge(EntryWork.ROW_CHANGED);
        delete(named(QUEUE, queue.id.number(), topic));
    }

    void defined(String topic, Unrouted unrouted) {
        work.charge(EntryWork.ROW_CHANGED);
        rows.put(
                ByteBuffer.wrap(named(TOPIC, 0, topic)),
                store -> unrouted == Unrouted.REPORT ? null : encoded(row -> row.writeByte(unrouted.code)));
    }

    void idleBroadcast(String topic) {
        work.charge(EntryWork.ROW_CHANGED);
        rows.put(ByteBuffer.wrap(named(TOPIC, 0, topic)), store -> encoded(row -> row.writeByte(IDLE_BROADCAST)));
    }

    void withheld(WithheldQueues.Key key, NavigableSet<String> queues) {
        work.charge(EntryWork.ROW_CHANGED);
        rows.put(
                ByteBuffer.wrap(named(WITHHELD, 0, key.rowName())),
                store -> encoded(row -> {
                    row.writeUTF(key.topic());
                    row.writeUTF(key.queue());
                    row.writeUTF(key.pattern());
                    for (String queue : queues) {
                        row.writeUTF(queue);
                    }
                }));
    }

    void notWithheld(WithheldQueues.Key key) {
        work.charge(EntryWork.ROW_CHANGED);
        delete(named(WITHHELD, 0, key.rowName()));
    }

    void changed(Consumer consumer) {
        work.charge(EntryWork.ROW_CHANGED);
        rows.put(
                ByteBuffer.wrap(KeyLayout.row(CONSUMER, consumer.id)),
                store -> encoded(row -> {
                    write(consumer, row);
                    // Only from log format 6 on.
                    if (consumer.suspectsMax > 1) {
                        row.writeInt(consumer.suspectsMax);
                    }
                }));
    }

    void gone(Consumer consumer) {
        work.charge(EntryWork.ROW_CHANGED);
        delete(KeyLayout.row(CONSUMER, consumer.id));
    }

    void ended(Consumer consumer, Consumer.Ending ending) {
        rows.put(
                ByteBuffer.wrap(KeyLayout.row(CONSUMER, consumer.id, ending.lastToken())),
                store -> encoded(row -> {
                    write(consumer, row);
                    row.writeInt(ending.failed());
                }));
    }

    void endedGone(long consumer, long lastToken) {
        delete(KeyLayout.row(CONSUMER, consumer, lastToken));
    }

    void added(KnownId id) {
        rows.put(ByteBuffer.wrap(key(id.key())), store -> encoded(row -> row.writeLong(id.untilMillis())));
    }

    void gone(KnownId id) {
        delete(key(id.key()));
    }

    static byte[] key(KnownIds.Key id) {
        return id.text().isEmpty()
                ? ByteBuffer.allocate(NAME_AT + 1 + 2 * Long.BYTES)
                        .put(KeyLayout.row(KNOWN_ID, id.queue()))
                        .put(DIGEST_MARK)
                        .putLong(id.digestHigh())
                        .putLong(id.digestLow())
                        .array()
                : named(KNOWN_ID, id.queue(), id.text());
    }

    void added(LeakedHold hold) {
        rows.put(ByteBuffer.wrap(named(LEAKED_HOLD, hold.queue(), hold.group())), store -> NOTHING);
    }

    void gone(LeakedHold hold) {
        delete(named(LEAKED_HOLD, hold.queue(), hold.group()));
    }

    void added(long bodyId, StoredBody body) {
        rows.put(ByteBuffer.wrap(bodyKey(bodyId)), store -> body.row());
    }

    void bodyGone(long bodyId) {
        delete(bodyKey(bodyId));
    }

    void changed(QueuedMessage message) {
        rows.put(ByteBuffer.wrap(KeyLayout.row(PLACE, message.id)), store -> place(message, reason(message, store)));
    }

    /** Records why the message failed. The text leaves the heap with the next {@link #save}. */
    void setReason(QueuedMessage message, String reason) {
        message.hasReason = !reason.isEmpty();
        newReasons.put(message.id, reason);
    }

    String reason(QueuedMessage message, RocksStore store) {
        String reason = message.hasReason ? newReasons.get(message.id) : "";
        return reason != null ? reason : storedReason(store, message.id);
    }

    /** Empty if the message has no row. */
    static String storedReason(RocksStore store, long message) {
        byte[] row = store.get(Family.LEASES, KeyLayout.row(PLACE, message));
        if (row != null) {
            return QueueLoader.reasonIn(row);
        }
        // Both rows at one moment, because the message may be warmed meanwhile.
        try (StoreSnapshot snapshot = store.snapshot()) {
            byte[] cold = snapshot.get(Family.LEASES, MessageTiers.reasonKey(message));
            if (cold != null) {
                return new String(cold, StandardCharsets.UTF_8);
            }
            row = snapshot.get(Family.LEASES, KeyLayout.row(PLACE, message));
            return row == null ? "" : QueueLoader.reasonIn(row);
        }
    }

    /** A message that turns cold when it is sent leaves no tombstone for a start to cross. */
    void cooled(QueuedMessage message) {
        if (message.id > lastSavedMessage) {
            rows.remove(ByteBuffer.wrap(KeyLayout.row(PLACE, message.id)));
        } else {
            gone(message);
        }
    }

    void gone(QueuedMessage message) {
        delete(KeyLayout.row(PLACE, message.id));
    }

    private void delete(byte[] key) {
        rows.put(ByteBuffer.wrap(key), store -> null);
    }

    /** Makes the next {@link #save} write the counters, even if no other row has changed. */
    void countersChanged() {
        countersChanged = true;
    }

    /** Puts everything that changed since the last call into the batch. */
    void save(StoreBatch batch, RocksStore store, LastNumbers last, EntryBudget budget) {
        boolean budgetReset = budget.takeUnsaved();
        if (rows.isEmpty() && !budgetReset && !countersChanged) {
            return;
        }
        countersChanged = false;
        for (Map.Entry<ByteBuffer, Value> row : rows.entrySet()) {
            byte[] value = row.getValue().encode(store);
            if (value == null) {
                batch.delete(Family.LEASES, row.getKey().array());
            } else {
                batch.put(Family.LEASES, row.getKey().array(), value);
            }
        }
        rows.clear();
        newReasons.clear();
        lastSavedMessage = last.message;
        batch.put(Family.LEASES, COUNTERS, encoded(row -> {
            row.writeLong(last.queue);
            row.writeLong(last.message);
            row.writeLong(last.token);
            if (budget.isBounded()) {
                row.writeInt(budget.handedOut());
                row.writeInt(budget.takenBack());
            }
        }));
    }

    int unsavedRows() {
        return rows.size();
    }

    /** Writes the parts of a row. */
    private interface Parts {
        void writeTo(DataOutputStream row) throws IOException;
    }

    private static byte[] encoded(Parts parts) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            parts.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static byte[] queue(MessageQueue queue) {
        QueueSettings settings = queue.settings;
        return encoded(row -> {
            row.writeUTF(settings.name());
            row.writeUTF(settings.deadLetterQueue());
            row.writeInt(settings.messagesMax());
            row.writeLong(settings.bytesMax());
            row.writeInt(settings.failuresMax());
            row.writeLong(settings.handlerMillis());
            row.writeLong(settings.dedupeMillis());
            row.writeBoolean(settings.expiry() == Expiry.DEAD);
            row.writeByte(settings.overflow().code());
            row.writeBoolean(settings.deadHoldsGroup());
            MessageQueue.Size evictsTo = queue.evictsTo;
            row.writeByte((queue.paused ? PAUSED : 0) | (evictsTo == null ? 0 : EVICTING));
            if (evictsTo != null) {
                row.writeInt(evictsTo.messages());
                row.writeLong(evictsTo.bytes());
                row.writeLong(evictsTo.keptId());
            }
            row.writeLong(queue.lastServed);
            // Settings of log formats 5 and 8 are appended only if they are used.
            Backoff backoff = settings.backoff();
            if (backoff != null || settings.timeToLiveMillis() > 0 || settings.lease() != 0) {
                row.writeLong(settings.timeToLiveMillis());
            }
            if (backoff != null) {
                row.writeLong(backoff.firstMillis());
                row.writeLong(backoff.maxMillis());
                row.writeInt(backoff.multiplierThousandths());
            }
            if (settings.lease() != 0) {
                row.writeLong(settings.lease());
            }
        });
    }

    private static void write(Consumer consumer, DataOutputStream row) throws IOException {
        row.writeLong(consumer.queue.id.number());
        row.writeLong(consumer.lease);
        row.writeInt(consumer.workers);
        row.writeInt(consumer.prefetch);
        row.writeUTF(consumer.name);
    }

    static byte[] place(QueuedMessage message, String reason) {
        Consumer consumer = message.consumer;
        boolean away = !message.sentTo.equals(message.queue.id);
        return encoded(row -> {
            row.writeLong(message.queue.id.number());
            row.writeLong(away ? message.sentTo.number() : 0);
            row.writeUTF(away ? message.sentTo.name() : "");
            if (message.copy > Byte.MAX_VALUE) {
                row.writeByte(WIDE_COPY);
                row.writeShort(message.copy);
            } else {
                row.writeByte(message.copy);
            }
            row.writeInt(message.bytes);
            row.writeByte(message.priority);
            row.writeUTF(message.group);
            row.writeByte(message.state.code());
            row.writeBoolean(message.holdsGroup);
            row.writeLong(message.sinceMillis);
            row.writeLong(message.endMillis);
            row.writeLong(message.wakeMillis);
            row.writeLong(message.token);
            row.writeLong(consumer == null ? 0 : consumer.id);
            row.writeInt(message.failures);
            row.writeShort(message.deliveries);
            row.writeUTF(reason);
            boolean hasSender = message.sender != QueuedMessage.NO_SENDER;
            if (message.crashes > 0 || hasSender) {
                row.writeByte(message.crashes);
            }
            if (hasSender) {
                row.writeLong(message.sender);
            }
        });
    }

    /** Replaces the empty failure reason in a message's row. */
    static byte[] withReason(byte[] place, String reason) {
        int at = QueueLoader.reasonOffset(place);
        int rest = at + Short.BYTES;
        return encoded(row -> {
            row.write(place, 0, at);
            row.writeUTF(reason);
            row.write(place, rest, place.length - rest);
        });
    }

    /** A row's letter, a queue's number and a name. */
    private static byte[] named(char letter, long queue, String name) {
        byte[] head = KeyLayout.row(letter, queue);
        byte[] tail = name.getBytes(StandardCharsets.UTF_8);
        byte[] key = Arrays.copyOf(head, head.length + tail.length);
        System.arraycopy(tail, 0, key, head.length, tail.length);
        return key;
    }

    static StoreException corrupt(String what) {
        return new StoreException(StoreException.Kind.CORRUPT, "queues have " + what + ": " + StoreException.REFILL);
    }
}
