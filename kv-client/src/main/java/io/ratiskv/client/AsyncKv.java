package io.ratiskv.client;

import io.ratiskv.client.internal.local.CompareAndSet;
import io.ratiskv.client.internal.local.LabeledBody;
import io.ratiskv.client.internal.local.ManyReads;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous form of {@link Kv}. Futures fail with a {@link KvException}; a method throws one directly only if
 * its arguments do not form a valid request.
 *
 * <p>Futures complete on {@linkplain KvClientBuilder#executor the client's executor}, never on its network thread, so
 * dependent stages may block or call the client. Cancelling a future discards the result but does not cancel a write:
 * one that was already sent counts as resolved when its response arrives.
 *
 * <p>When {@link KvClientBuilder#inFlightMax} calls are in flight, a further call fails immediately with
 * {@link OverloadedException}.
 */
public interface AsyncKv {
    /** See {@link Kv#withDeadline}. */
    AsyncKv withDeadline(Duration deadline);

    /** See {@link Kv#withConsistency}. */
    AsyncKv withConsistency(Consistency consistency);

    /** See {@link Kv#withMinRevision}. */
    AsyncKv withMinRevision(long revision);

    /** See {@link Kv#withFences}. */
    AsyncKv withFences(Fence... fences);

    /** See {@link Kv#put(Put)}. */
    CompletableFuture<PutResult> put(Put put);

    /** See {@link Kv#put(Put)}. */
    default CompletableFuture<PutResult> put(String key, String value) {
        return put(Put.of(key, value));
    }

    /** See {@link Kv#put(Put)}. */
    default CompletableFuture<PutResult> put(byte[] key, byte[] value) {
        return put(Put.of(key, value));
    }

    /** See {@link Kv#add(Add)}. */
    default CompletableFuture<AddResult> add(Add add) {
        return txn(Txn.of(add)).thenApply(result -> result.add(0));
    }

    /** See {@link Kv#add(Add)}. */
    default CompletableFuture<AddResult> add(String key, long delta) {
        return add(Add.of(key, delta));
    }

    /** See {@link Kv#get(Bytes)}. */
    default CompletableFuture<Optional<KeyValue>> get(Bytes key) {
        return range(Range.key(key)).thenApply(found -> found.entries().stream().findFirst());
    }

    /** See {@link Kv#get(Bytes)}. */
    default CompletableFuture<Optional<KeyValue>> get(String key) {
        return get(Bytes.of(key));
    }

    /** See {@link Kv#get(Bytes)}. */
    default CompletableFuture<Optional<KeyValue>> get(byte[] key) {
        return get(Bytes.of(key));
    }

    /** See {@link Kv#getAll(Bytes...)}. */
    default CompletableFuture<Map<Bytes, KeyValue>> getAll(Bytes... keys) {
        return ranges(ManyReads.ranges(keys)).thenApply(ManyReads::entries);
    }

    /** See {@link Kv#getAll(Bytes...)}. */
    default CompletableFuture<Map<String, KeyValue>> getAll(Collection<String> keys) {
        return getAll(ManyReads.encoded(keys)).thenApply(ManyReads::byText);
    }

    /** See {@link Kv#ranges}. */
    CompletableFuture<List<RangeResult>> ranges(List<Range> ranges);

    /**
     * Like {@link #ranges}, but makes one request, and returns the results of the leading ranges that it has served:
     * that of the first range, and up to about 1 MiB in all. A caller can thus limit its memory for a long list.
     */
    CompletableFuture<List<RangeResult>> leadingRanges(List<Range> ranges);

    /** See {@link Kv#range}. */
    CompletableFuture<RangeResult> range(Range range);

    /**
     * Reads one page of a range: at most 128 entries, and no more than the range's limit. If the result has
     * {@code more} set and a next key, {@link Range#after} builds the request for the next page.
     */
    CompletableFuture<RangeResult> page(Range range);

    /** See {@link Kv#delete(Delete)}. */
    CompletableFuture<DeleteResult> delete(Delete delete);

    /** See {@link Kv#delete(Delete)}. */
    default CompletableFuture<DeleteResult> delete(String key) {
        return delete(Delete.key(key));
    }

    /** See {@link Kv#delete(Delete)}. */
    default CompletableFuture<DeleteResult> delete(byte[] key) {
        return delete(Delete.key(key));
    }

    /** See {@link Kv#deleteRange}. */
    default CompletableFuture<DeleteResult> deleteRange(KeyRange range) {
        return delete(Delete.of(range));
    }

    /** See {@link Kv#txn}. */
    CompletableFuture<TxnResult> txn(Txn txn);

    /**
     * Runs a transaction at most once for an idempotency key, whichever clients of the same user send it. It is for
     * proxies whose callers repeat requests; the client's own retries are idempotent without a key.
     *
     * <p>For 10 minutes after the transaction has run, an equal transaction with this key returns the first result, and
     * a different one fails with an {@link InvalidArgumentException} for the field {@code txn.idempotency_key}. A
     * transaction that fails with an exception and is not applied does not use up the key. The result may have at most
     * 16 KiB.
     *
     * @param idempotencyKey 1 to 255 bytes
     */
    CompletableFuture<TxnResult> txn(Txn txn, String idempotencyKey);

    /** See {@link Kv#compareAndSet(Bytes, long, Bytes)}. */
    default CompletableFuture<CasResult> compareAndSet(Bytes key, long modRevision, Bytes value) {
        return txn(CompareAndSet.byRevision(key, modRevision, value)).thenApply(CompareAndSet::result);
    }

    /** Like the {@link Bytes} form, with UTF-8 text. */
    default CompletableFuture<CasResult> compareAndSet(String key, long modRevision, String value) {
        return compareAndSet(Bytes.of(key), modRevision, Bytes.of(value));
    }

    /** See {@link Kv#compareAndSetKeepingLease(Bytes, long, Bytes)}. */
    default CompletableFuture<CasResult> compareAndSetKeepingLease(Bytes key, long modRevision, Bytes value) {
        return compareAndSet(key, modRevision, value);
    }

    /** See {@link Kv#compareAndSetKeepingLease(Bytes, Bytes, Bytes)}. */
    default CompletableFuture<CasResult> compareAndSetKeepingLease(Bytes key, Bytes expected, Bytes value) {
        return compareAndSet(key, expected, value);
    }

    /** See {@link Kv#compareAndSet(Bytes, Bytes, Bytes)}. */
    default CompletableFuture<CasResult> compareAndSet(Bytes key, Bytes expected, Bytes value) {
        return txn(CompareAndSet.byValue(key, expected, value)).thenApply(CompareAndSet::result);
    }

    /** Like the {@link Bytes} form, with UTF-8 text. */
    default CompletableFuture<CasResult> compareAndSet(String key, String expected, String value) {
        return compareAndSet(Bytes.of(key), Bytes.of(expected), Bytes.of(value));
    }

    /** See {@link Kv#putIfAbsent}. */
    default CompletableFuture<CasResult> putIfAbsent(Bytes key, Bytes value) {
        return compareAndSet(key, 0, value);
    }

    /** Like the {@link Bytes} form, with UTF-8 text. */
    default CompletableFuture<CasResult> putIfAbsent(String key, String value) {
        return putIfAbsent(Bytes.of(key), Bytes.of(value));
    }

    /**
     * See {@link Kv#transact}. The body runs on the client's executor and may block, and the transaction keeps that
     * thread while it waits for stages. A deadline from {@link #withDeadline} includes the time in the client's queues;
     * the client's default deadline does not.
     */
    <T extends @Nullable Object> CompletableFuture<T> transact(TransactionBody<T> body);

    /** Like {@link #transact}, for a body that returns nothing. */
    default CompletableFuture<Void> transactWithoutResult(Consumer<Transaction> body) {
        CompletableFuture<Boolean> running = transact(LabeledBody.withoutResult(body));
        return cancelling(running, running.thenAccept(done -> {}));
    }

    /** Like {@link #transact}, for a body that returns a stage. The future completes with the value of that stage. */
    default <T extends @Nullable Object> CompletableFuture<T> transactAwaiting(
            TransactionBody<? extends CompletionStage<T>> body) {
        CompletableFuture<? extends CompletionStage<T>> running = transact(body);
        return cancelling(running, running.<T>thenCompose(stage -> stage));
    }

    private static <T extends @Nullable Object> CompletableFuture<T> cancelling(
            CompletableFuture<?> running, CompletableFuture<T> result) {
        // A body whose future is cancelled while it is queued does not run.
        result.handle((none, failure) -> running.isDone() || running.cancel(false));
        return result;
    }
}
