package io.ratiskv.spring;

import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Page;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.TypedKv;
import io.ratiskv.client.internal.support.TransactionThread;
import io.ratiskv.spring.internal.support.CurrentTransaction;
import io.ratiskv.spring.internal.support.Payloads;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Sends objects to queues, and reads and writes objects as values. {@code String}, {@code byte[]} and {@link Bytes} are
 * stored unchanged; every other type is converted by {@link KvJson}.
 *
 * <p>Each call is a separate commit, with two exceptions: inside a global transaction ({@link KvTransactional}) it is
 * part of that transaction, and {@link #in} binds it to a store transaction. A write inside an ordinary
 * {@code @Transactional} method would survive its rollback, so it is refused with
 * {@link IllegalStateException}; see {@link #separately}. In the function of {@link KvClient#transact}, every call
 * without {@link #in} is refused. The methods throw the exceptions of {@link KvClient} and {@link KvJson}. This class
 * is thread-safe.
 */
public class KvTemplate {
    private final KvClient client;
    private final Supplier<KvJson> json;
    private final Runnable declareQueues;
    private final CurrentTransaction transaction;
    private final Consumer<String> checkDualWrite;
    private final UnaryOperator<Message> addPositions;

    KvTemplate(
            KvClient client,
            Supplier<KvJson> json,
            Runnable declareQueues,
            CurrentTransaction transaction,
            Consumer<String> checkDualWrite,
            UnaryOperator<Message> addPositions) {
        this.client = client;
        this.json = json;
        this.declareQueues = declareQueues;
        this.transaction = transaction;
        this.checkDualWrite = checkDualWrite;
        this.addPositions = addPositions;
    }

    /**
     * Returns a template whose calls are part of the given transaction, such as that of a listener or of
     * {@link KvClient#transact}.
     */
    public KvTemplate in(Transaction tx) {
        return new KvTemplate(client, json, declareQueues, () -> Optional.of(tx), checkDualWrite, addPositions);
    }

    /** Returns a template whose calls take part in no transaction: each write commits at once, without a warning. */
    public KvTemplate separately() {
        return new KvTemplate(client, json, declareQueues, Optional::empty, method -> {}, addPositions);
    }

    /** Sends an object to a queue. */
    public void send(String queue, Object body) {
        send(Message.to(queue), body);
    }

    /**
     * Sends an object as the body of the given message, which specifies the queue or topic, the headers, the group and
     * the delay. A JSON body gets the header {@code content-type: application/json}, unless the message already has
     * that header. The message carries the sender's {@link KvPositions}.
     */
    public void send(Message message, Object body) {
        Optional<? extends Transaction> current = writing("send");
        Message complete = addPositions.apply(Payloads.withBody(message, body, json));
        // After an outage at startup, a topic whose bindings are still missing would refuse the message.
        TransactionThread.outside(() -> {
            declareQueues.run();
            return true;
        });
        current.ifPresentOrElse(tx -> tx.send(complete), () -> client.queues().send(complete));
    }

    /** Reads the value of a key; the result is empty if the key does not exist. */
    public <T> Optional<T> get(String key, Class<T> type) {
        return read(key, type);
    }

    /** Reads a value of a generic type, such as {@code List<Order>}; the result is empty if the key does not exist. */
    public <T> Optional<T> get(String key, ParameterizedTypeReference<T> type) {
        return read(key, type.getType());
    }

    /** Reads many keys at one revision. The result has the order of the keys, and omits those that do not exist. */
    public <T> Map<String, T> getAll(Collection<String> keys, Class<T> type) {
        return readAll(keys, type);
    }

    /** Like {@link #getAll(Collection, Class)}, for values of a generic type. */
    public <T> Map<String, T> getAll(Collection<String> keys, ParameterizedTypeReference<T> type) {
        return readAll(keys, type.getType());
    }

    /**
     * Atomically replaces the value of a key, which keeps its lease or expiry.
     *
     * @param change may run again after a conflict, and must not return null
     * @return the new value; empty if the key does not exist, in which case nothing is written
     */
    public <T> Optional<T> update(String key, Class<T> type, UnaryOperator<T> change) {
        Codec<T> codec = Payloads.codec(type, json);
        return writing("update")
                .map(tx -> tx.view(Codec.TEXT, codec).update(key, change))
                .orElseGet(() -> client.view(Codec.TEXT, codec).update(key, change));
    }

    /** Writes the value of a key. */
    public void put(String key, Object value) {
        Bytes bytes = encode(value);
        writing("put").ifPresentOrElse(tx -> tx.put(Bytes.of(key), bytes), () -> client.put(Bytes.of(key), bytes));
    }

    /** Writes the value of a key that expires after a {@linkplain Put#withTtl time to live}. */
    public void put(String key, Object value, Duration ttl) {
        Put put = Put.of(Bytes.of(key), encode(value)).withTtl(ttl);
        writing("put").ifPresentOrElse(tx -> tx.put(put), () -> client.put(put));
    }

    /** Deletes a key, if it exists. */
    public void delete(String key) {
        writing("delete").ifPresentOrElse(tx -> tx.delete(key), () -> client.delete(key));
    }

    /** Adds without bounds; see {@link #add(Add)}. */
    public void add(String key, long delta) {
        add(Add.of(key, delta));
    }

    /**
     * Adds to the number that a key holds, without conflicts. In a transaction, the sum is computed and checked at the
     * commit. To get the sum outside a transaction, use {@link KvClient#add(Add)}.
     */
    public void add(Add add) {
        writing("add").ifPresentOrElse(tx -> tx.add(add), () -> client.add(add));
    }

    /**
     * Returns the entries of a range as a stream, which reads pages on demand. In a transaction, consume it before the
     * transaction ends.
     */
    public <T> Stream<TypedKv.Entry<String, T>> scan(Range range, Class<T> type) {
        Codec<T> codec = Payloads.codec(type, json);
        return transaction
                .get()
                .map(tx -> tx.view(Codec.TEXT, codec).scan(range))
                .orElseGet(() -> client.view(Codec.TEXT, codec).scan(range));
    }

    /** Reads one page, whose size is the limit of the range. See {@link Range#afterCursor}. */
    public <T> Page<TypedKv.Entry<String, T>> page(Range range, Class<T> type) {
        Codec<T> codec = Payloads.codec(type, json);
        return transaction
                .get()
                .map(tx -> tx.view(Codec.TEXT, codec).page(range))
                .orElseGet(() -> client.view(Codec.TEXT, codec).page(range));
    }

    private <T> Map<String, T> readAll(Collection<String> keys, Type type) {
        Codec<T> codec = Payloads.codec(type, json);
        return transaction
                .get()
                .map(tx -> tx.view(Codec.TEXT, codec).getAll(keys))
                .orElseGet(() -> client.view(Codec.TEXT, codec).getAll(keys));
    }

    private <T> Optional<T> read(String key, Type type) {
        Codec<T> codec = Payloads.codec(type, json);
        return transaction
                .get()
                .map(tx -> tx.get(key))
                .orElseGet(() -> client.get(key))
                .map(found -> codec.decode(found.value().toArray()));
    }

    private Optional<? extends Transaction> writing(String method) {
        Optional<? extends Transaction> current = transaction.get();
        if (current.isEmpty()) {
            checkDualWrite.accept("KvTemplate." + method);
        }
        return current;
    }

    private Bytes encode(Object value) {
        return Bytes.of(Payloads.codec(value.getClass(), json).encode(value));
    }
}
