package io.ratiskv.server.queue;

import io.ratiskv.server.queue.KnownIds.KnownId;
import io.ratiskv.server.queue.LeakedHolds.LeakedHold;
import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.queue.QueueSettings.Overflow;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreCursor;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Rebuilds a {@link QueueTable} from the rows that {@link QueueRows} has written. */
final class QueueLoader {
    private static final int NAME_AT = QueueRows.NAME_AT;

    /**
     * Bytes of a message's row between its group and its reason: state, hold, three times, token, consumer, two counts.
     */
    private static final int AFTER_GROUP_BYTES = 2 + 5 * Long.BYTES + Integer.BYTES + Short.BYTES;

    private final QueueTable table;

    /** One instance for each queue that dead letters name, so that they do not each keep a copy of its name. */
    private final Map<QueueId, QueueId> origins = new LinkedHashMap<>();

    /** Ended consumers by id, and then by last token. */
    private final Map<Long, NavigableMap<Long, Consumer>> ended = new TreeMap<>();

    private QueueLoader(QueueTable table) {
        this.table = table;
    }

    /** Fills an empty table. Rows come in the order of their first letters: queues before their contents. */
    static void load(RocksStore store, QueueTable table) {
        QueueLoader loader = new QueueLoader(table);
        try (StoreCursor cursor = store.cursor(Family.LEASES, QueueRows.COUNTERS, KeyLayout.row(QueueRows.BODY));
                StoreCursor holds =
                        store.cursorOverLetters(Family.LEASES, QueueRows.LEAKED_HOLD, QueueRows.LEAKED_HOLD);
                StoreCursor topics = store.cursorOverLetters(Family.LEASES, QueueRows.TOPIC, QueueRows.WITHHELD)) {
            for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
                loader.read(cursor.key(), stream(cursor.row()));
            }
            for (boolean valid = topics.seekToFirst(); valid; valid = topics.next()) {
                loader.read(topics.key(), stream(topics.row()));
            }
            for (boolean valid = holds.seekToFirst(); valid; valid = holds.next()) {
                byte[] key = holds.key();
                table.leakedHolds.restore(new LeakedHold(KeyLayout.numberOfRow(key, 0), nameIn(key)));
            }
        } catch (IOException e) {
            throw QueueRows.corrupt("half a row");
        }
        table.messages.restoreCold();
    }

    /** Decodes a message that no consumer holds from the row that begins at the offset. */
    static QueuedMessage waitingMessage(MessageQueue queue, long id, byte[] place, int offset) {
        DataInputStream row = stream(place);
        try {
            row.skipNBytes(offset + (long) Long.BYTES);
            return place(queue, id, row, away -> away, (consumer, token) -> null);
        } catch (IOException e) {
            throw QueueRows.corrupt("half a row");
        }
    }

    /** The failure reason in a message's row. */
    static String reasonIn(byte[] place) {
        DataInputStream row = stream(place);
        try {
            row.skipNBytes(reasonOffset(place));
            return row.readUTF();
        } catch (IOException e) {
            throw QueueRows.corrupt("half a row");
        }
    }

    /** Where the failure reason begins in a message's row. */
    static int reasonOffset(byte[] place) {
        DataInputStream row = stream(place);
        try {
            row.skipNBytes(2 * Long.BYTES);
            row.skipNBytes(row.readUnsignedShort());
            readCopy(row);
            row.skipNBytes(1L + Integer.BYTES);
            row.skipNBytes(row.readUnsignedShort() + (long) AFTER_GROUP_BYTES);
            return place.length - row.available();
        } catch (IOException e) {
            throw QueueRows.corrupt("half a row");
        }
    }

    private void read(byte[] key, DataInputStream row) throws IOException {
        long number = key.length < NAME_AT ? 0 : KeyLayout.numberOfRow(key, 0);
        switch (key[0]) {
            case 'A' -> readCounters(row);
            case QueueRows.QUEUE -> {
                if (key.length == NAME_AT) {
                    table.queues.add(queue(number, row));
                } else {
                    table.topics.restore(nameIn(key), table.queues.numbered(number), patterns(row));
                }
            }
            case QueueRows.CONSUMER -> readConsumer(number, key, row);
            case QueueRows.KNOWN_ID ->
                table.messages.known().keepInMemory(new KnownId(idIn(number, key), row.readLong()));
            case QueueRows.PLACE -> table.messages.restore(place(number, row));
            case QueueRows.TOPIC -> readTopic(nameIn(key), row.readByte());
            case QueueRows.WITHHELD ->
                table.withheld.restore(new WithheldQueues.Key(row.readUTF(), row.readUTF(), row.readUTF()), names(row));
            default -> throw QueueRows.corrupt("a row of an unknown kind");
        }
    }

    private void readTopic(String topic, int code) {
        if (code == QueueRows.IDLE_BROADCAST) {
            table.topics.restoreIdleBroadcast(topic);
        } else {
            table.topics.restore(topic, Unrouted.of(code));
        }
    }

    private void readCounters(DataInputStream row) throws IOException {
        table.last.queue = row.readLong();
        table.last.message = row.readLong();
        table.rows.lastSavedMessage = table.last.message;
        table.last.token = row.readLong();
        if (row.available() > 0) {
            table.budget.restore(row.readInt(), row.readInt());
        }
    }

    private MessageQueue queue(long number, DataInputStream row) throws IOException {
        QueueSettings settings = new QueueSettings(
                row.readUTF(),
                row.readUTF(),
                row.readInt(),
                row.readLong(),
                row.readInt(),
                row.readLong(),
                row.readLong(),
                row.readBoolean() ? Expiry.DEAD : Expiry.DELETE,
                Overflow.of(row.readByte()),
                row.readBoolean());
        MessageQueue queue = new MessageQueue(new QueueId(number, settings.name()), settings, table.tiers);
        queue.restoreCold();
        int flags = row.readByte();
        queue.paused = (flags & QueueRows.PAUSED) != 0;
        if ((flags & QueueRows.EVICTING) != 0) {
            queue.evictsTo = new MessageQueue.Size(row.readInt(), row.readLong(), row.readLong());
        }
        queue.lastServed = row.readLong();
        long timeToLiveMillis = row.available() > 0 ? row.readLong() : 0;
        // A lease alone is shorter than a backoff.
        Backoff backoff =
                row.available() > Long.BYTES ? new Backoff(row.readLong(), row.readLong(), row.readInt()) : null;
        queue.settings = settings.with(backoff, timeToLiveMillis, row.available() > 0 ? row.readLong() : 0);
        return queue;
    }

    private static Map<String, Long> patterns(DataInputStream row) throws IOException {
        boolean owned = row.readByte() == QueueRows.WITH_OWNERS;
        Map<String, Long> patterns = new TreeMap<>();
        while (row.available() > 0) {
            patterns.put(row.readUTF(), owned ? row.readLong() : BindingOwner.UNKNOWN);
        }
        return patterns.isEmpty() ? Map.of(TopicBindings.ALL, BindingOwner.UNKNOWN) : patterns;
    }

    private static Set<String> names(DataInputStream row) throws IOException {
        Set<String> names = new TreeSet<>();
        while (row.available() > 0) {
            names.add(row.readUTF());
        }
        return names;
    }

    private void readConsumer(long id, byte[] key, DataInputStream row) throws IOException {
        Consumer consumer = new Consumer(
                id, table.queues.numbered(row.readLong()), row.readLong(), row.readInt(), row.readInt(), row.readUTF());
        if (key.length == NAME_AT) {
            consumer.suspectsMax = row.available() > 0 ? row.readInt() : 1;
            table.consumers.add(consumer);
            return;
        }
        long lastToken = KeyLayout.numberOfRow(key, 1);
        table.consumers.addEnded(consumer, new Consumer.Ending(lastToken, row.readInt()));
        ended.computeIfAbsent(id, any -> new TreeMap<>()).put(lastToken, consumer);
    }

    /**
     * Tokens rise, so a delivery belongs to the first consumer of that id that ended after it, or to the registered
     * one.
     */
    private @Nullable Consumer holder(long id, long token) {
        NavigableMap<Long, Consumer> ofId = ended.get(id);
        Map.Entry<Long, Consumer> next = ofId == null ? null : ofId.ceilingEntry(token);
        return next != null ? next.getValue() : table.consumers.find(id);
    }

    private QueuedMessage place(long id, DataInputStream row) throws IOException {
        MessageQueue queue = table.queues.numbered(row.readLong());
        return place(queue, id, row, away -> origins.computeIfAbsent(away, same -> same), this::holder);
    }

    /** Finds the consumer that holds a delivery. */
    private interface Holders {
        @Nullable
        Consumer of(long consumer, long token);
    }

    /** Reads the rest of a message's row, after the number of its queue. */
    private static QueuedMessage place(
            MessageQueue queue, long id, DataInputStream row, UnaryOperator<QueueId> origin, Holders holders)
            throws IOException {
        QueueId away = new QueueId(row.readLong(), row.readUTF());
        QueueId sentTo = away.number() == 0 ? queue.id : origin.apply(away);
        int copy = readCopy(row);
        int bytes = row.readInt();
        int priority = row.readByte();
        String group = row.readUTF();
        QueuedMessage message =
                new QueuedMessage(queue, sentTo, id, copy, bytes, priority, group.isEmpty() ? "" : group);
        message.state = MessageState.of(row.readByte());
        message.holdsGroup = row.readBoolean();
        message.sinceMillis = row.readLong();
        message.endMillis = row.readLong();
        message.wakeMillis = row.readLong();
        message.token = row.readLong();
        message.consumer = holders.of(row.readLong(), message.token);
        message.failures = row.readInt();
        message.deliveries = row.readShort();
        message.hasReason = !row.readUTF().isEmpty();
        message.crashes = row.available() > 0 ? row.readByte() : 0;
        message.sender = row.available() > 0 ? row.readLong() : QueuedMessage.NO_SENDER;
        return message;
    }

    private static int readCopy(DataInputStream row) throws IOException {
        int copy = row.readByte();
        return copy == QueueRows.WIDE_COPY ? row.readShort() : copy;
    }

    private static KnownIds.Key idIn(long queue, byte[] key) {
        return key[NAME_AT] == QueueRows.DIGEST_MARK
                ? KnownIds.Key.ofDigest(queue, ByteBuffer.wrap(key, NAME_AT + 1, 2 * Long.BYTES))
                : KnownIds.Key.ofText(queue, nameIn(key));
    }

    private static String nameIn(byte[] key) {
        return new String(key, NAME_AT, key.length - NAME_AT, StandardCharsets.UTF_8);
    }

    private static DataInputStream stream(byte[] row) {
        return new DataInputStream(new ByteArrayInputStream(row));
    }
}
