package io.ratiskv.client;

import io.ratiskv.client.internal.local.BodyResult;
import io.ratiskv.client.internal.local.CompareAndSet;
import io.ratiskv.client.internal.local.LabeledBody;
import io.ratiskv.client.internal.local.ManyReads;
import io.ratiskv.client.internal.local.ViewMapping;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The blocking key-value API. Instances are thread-safe and suitable for virtual threads.
 *
 * <p>Every call returns within the deadline of its view, including all retries. Retries are idempotent: a write is
 * applied at most once, however often the client has to send it.
 *
 * <p>Failures are {@link KvException}s. Any method can throw {@link InvalidRequestException},
 * {@link RejectedException}, {@link UnavailableException} or {@link ClientClosedException}, and any write can also
 * throw {@link OutcomeUnknownException} or {@link SessionLostException}. The methods do not list these again.
 *
 * <p>Interrupting a waiting thread aborts its call. The call throws {@link OutcomeUnknownException} if a write may have
 * been sent and {@link UnavailableException} otherwise, with an {@link InterruptedException} as the cause, and leaves
 * the interrupt flag set.
 */
public interface Kv {
    /** Returns a view with this deadline for each call. The view shares everything else with this one. */
    Kv withDeadline(Duration deadline);

    /** Returns a view whose reads have this consistency, unless a request specifies its own. */
    Kv withConsistency(Consistency consistency);

    /**
     * Returns a view whose reads reflect at least {@code revision}. Use it to read a write of another service that has
     * passed on its revision.
     */
    Kv withMinRevision(long revision);

    /** Returns a view that sends these fencing tokens with its writes, which then fail unless the locks are held. */
    Kv withFences(Fence... fences);

    /** Returns a view that converts keys and values to and from the application's types. */
    default <K, V> TypedKv<K, V> view(Codec<K> keys, Codec<V> values) {
        return new TypedKv<>(this, new ViewMapping<>(keys, values));
    }

    /** Writes a key. Unless the request says otherwise, this detaches the key from its lease or expiry. */
    PutResult put(Put put);

    /** Writes a key, and detaches it from its lease. Strings are encoded as UTF-8. */
    default PutResult put(String key, String value) {
        return put(Put.of(key, value));
    }

    /** Writes a key, and detaches it from its lease. Strings are encoded as UTF-8. */
    default PutResult put(String key, byte[] value) {
        return put(Put.of(key, value));
    }

    /** Writes a key, and detaches it from its lease. */
    default PutResult put(byte[] key, byte[] value) {
        return put(Put.of(key, value));
    }

    /** Writes a key, and detaches it from its lease. */
    default PutResult put(Bytes key, Bytes value) {
        return put(Put.of(key, value));
    }

    /**
     * Atomically adds to the number that a key holds, and returns the sum. It is a {@link Txn} of one operation.
     *
     * @throws OutOfBoundsException if the sum is outside the bounds of the request
     * @throws NotANumberException if the key holds something else
     * @throws OverflowException if the sum does not fit in a {@code long}
     */
    default AddResult add(Add add) {
        return txn(Txn.of(add)).add(0);
    }

    /** Like {@link #add(Add)}, without bounds. The key is encoded as UTF-8. */
    default AddResult add(String key, long delta) {
        return add(Add.of(key, delta));
    }

    /** Reads a key, and returns empty if it does not exist. */
    default Optional<KeyValue> get(Bytes key) {
        return range(Range.key(key)).entries().stream().findFirst();
    }

    /** Reads a key, and returns empty if it does not exist. Strings are encoded as UTF-8. */
    default Optional<KeyValue> get(String key) {
        return get(Bytes.of(key));
    }

    /** Reads a key, and returns empty if it does not exist. */
    default Optional<KeyValue> get(byte[] key) {
        return get(Bytes.of(key));
    }

    /**
     * Reads many keys at one revision, as {@link #ranges} does. The result is unmodifiable, has the order of the keys,
     * and omits those that do not exist.
     */
    default Map<Bytes, KeyValue> getAll(Bytes... keys) {
        return ManyReads.entries(ranges(ManyReads.ranges(keys)));
    }

    /** Like {@link #getAll(Bytes...)}. Strings are encoded as UTF-8. */
    default Map<String, KeyValue> getAll(Collection<String> keys) {
        return ManyReads.byText(getAll(ManyReads.encoded(keys)));
    }

    /**
     * Reads several ranges at one revision, and returns a result for each. That takes one request for about 1 MiB of
     * results, and the deadline covers all requests. The call fails if {@link #range} would fail for any of them.
     *
     * @throws InvalidArgumentException if the ranges differ in revision, minimum revision or consistency
     * @throws CompactedException if the revision is compacted between two requests
     */
    default List<RangeResult> ranges(List<Range> ranges) {
        ManyReads.requireOneSnapshot(ranges);
        List<RangeResult> results = new ArrayList<>();
        for (Range range : ranges) {
            results.add(range(ManyReads.following(results, range)));
        }
        return List.copyOf(results);
    }

    /**
     * Reads a range and returns the whole result. For large ranges, use {@link #pages} or {@link #scan}.
     *
     * @throws TooLargeException if the result is larger than {@link KvClientBuilder#rangeBytesMax}
     */
    RangeResult range(Range range);

    /**
     * Reads a range page by page. All pages are read at the same revision, even across reconnects and members. The
     * client prefetches the next page while the caller processes the current one.
     *
     * <p>The deadline applies to each page separately, from when the caller starts waiting for it. After an
     * {@link UnavailableException}, calling {@code next} again resumes at the same page.
     *
     * @throws InvalidArgumentException if the order is not by key
     * @throws CompactedException during iteration, if the revision has been compacted
     */
    Iterator<RangeResult> pages(Range range);

    /**
     * Returns the entries of {@link #pages} as a stream. The stream cannot continue after an exception; to resume after
     * failures, use {@link #pages}.
     */
    default Stream<KeyValue> scan(Range range) {
        return ManyReads.stream(pages(range));
    }

    /** Deletes a key or range. Deleting a key that does not exist is not an error. */
    DeleteResult delete(Delete delete);

    /** Deletes a key, if it exists. Strings are encoded as UTF-8. */
    default DeleteResult delete(String key) {
        return delete(Delete.key(key));
    }

    /** Deletes a key, if it exists. */
    default DeleteResult delete(byte[] key) {
        return delete(Delete.key(key));
    }

    /** Deletes a key, if it exists. */
    default DeleteResult delete(Bytes key) {
        return delete(Delete.key(key));
    }

    /** Deletes all keys of a range in one revision. */
    default DeleteResult deleteRange(KeyRange range) {
        return delete(Delete.of(range));
    }

    /** Runs a conditional transaction atomically. */
    TxnResult txn(Txn txn);

    /**
     * Writes {@code value} if the key's modification revision is {@code modRevision}, where 0 means that the key must
     * not exist. The key keeps its lease or expiry; to replace that, use {@link #txn}.
     */
    default CasResult compareAndSet(Bytes key, long modRevision, Bytes value) {
        return CompareAndSet.result(txn(CompareAndSet.byRevision(key, modRevision, value)));
    }

    /** Like the {@link Bytes} form. Strings are encoded as UTF-8. */
    default CasResult compareAndSet(String key, long modRevision, String value) {
        return compareAndSet(Bytes.of(key), modRevision, Bytes.of(value));
    }

    /** Like the {@link Bytes} form. */
    default CasResult compareAndSet(byte[] key, long modRevision, byte[] value) {
        return compareAndSet(Bytes.of(key), modRevision, Bytes.of(value));
    }

    /** The same as {@link #compareAndSet(Bytes, long, Bytes)}. */
    default CasResult compareAndSetKeepingLease(Bytes key, long modRevision, Bytes value) {
        return compareAndSet(key, modRevision, value);
    }

    /** The same as {@link #compareAndSet(Bytes, Bytes, Bytes)}. */
    default CasResult compareAndSetKeepingLease(Bytes key, Bytes expected, Bytes value) {
        return compareAndSet(key, expected, value);
    }

    /** Writes {@code value} if the key's current value is {@code expected}. The key keeps its lease or expiry. */
    default CasResult compareAndSet(Bytes key, Bytes expected, Bytes value) {
        return CompareAndSet.result(txn(CompareAndSet.byValue(key, expected, value)));
    }

    /** Like the {@link Bytes} form. Strings are encoded as UTF-8. */
    default CasResult compareAndSet(String key, String expected, String value) {
        return compareAndSet(Bytes.of(key), Bytes.of(expected), Bytes.of(value));
    }

    /** Like the {@link Bytes} form. */
    default CasResult compareAndSet(byte[] key, byte[] expected, byte[] value) {
        return compareAndSet(Bytes.of(key), Bytes.of(expected), Bytes.of(value));
    }

    /** Writes {@code value} if the key does not exist. */
    default CasResult putIfAbsent(Bytes key, Bytes value) {
        return compareAndSet(key, 0, value);
    }

    /** Writes {@code value} if the key does not exist. Strings are encoded as UTF-8. */
    default CasResult putIfAbsent(String key, String value) {
        return putIfAbsent(Bytes.of(key), Bytes.of(value));
    }

    /** Writes {@code value} if the key does not exist. */
    default CasResult putIfAbsent(byte[] key, byte[] value) {
        return putIfAbsent(Bytes.of(key), Bytes.of(value));
    }

    /**
     * Runs {@code body} in an optimistic, strictly serializable transaction. The body reads from a snapshot, and its
     * writes are committed only if nothing that it read has changed. A read-only body needs no commit.
     *
     * <p>After a conflict the body runs again, until the deadline, which covers all attempts together. Transactions
     * that conflict take turns, also across clients. If the body throws, the exception propagates unchanged and nothing
     * is written. Nor is anything written if the body returns after the deadline, returns a future that has failed, or
     * is interrupted while it runs.
     *
     * <p>The commit waits for a future that the body returns, and for the stages that are chained to the futures of
     * its reads. Return or join any other future, such as the result of {@code allOf}: the transaction cannot see it.
     * The body must make its calls through the {@link Transaction}, and bind a typed view with {@link TypedKv#in}. That
     * is enforced except on your own executors. Recipes, a near cache and other clients can be used, but take no part.
     *
     * @throws IllegalStateException if the body reads keys, writes or starts a transaction through this client or one
     *     of its views; that call has no effect
     * @throws UnavailableException if a stage is unfinished at the deadline
     * @throws ConflictException if the last attempt before the deadline also had a conflict; the exception names the
     *     key
     */
    default <T extends @Nullable Object> T transact(TransactionBody<T> body) {
        return transactReporting(body).value();
    }

    /** Like {@link #transact}, for a body that returns nothing. */
    default void transactWithoutResult(Consumer<Transaction> body) {
        transact(LabeledBody.withoutResult(body));
    }

    /**
     * Like {@link #transact}, for a body that returns a stage. If the stage fails, its exception is thrown; a checked
     * one or an error is wrapped in a {@code CompletionException}.
     *
     * @return the value of the stage
     */
    default <T extends @Nullable Object> T transactAwaiting(TransactionBody<? extends CompletionStage<T>> body) {
        CompletionStage<T> stage = transact(body);
        BodyResult.failure(stage).ifPresent(failure -> {
            throw BodyResult.unchecked(failure);
        });
        return stage.toCompletableFuture().join();
    }

    /** Like {@link #transact}, but also returns the revision of the commit and the number of attempts. */
    <T extends @Nullable Object> Committed<T> transactReporting(TransactionBody<T> body);

    /**
     * Applies {@code writes} atomically, provided that no key of {@code reads} has changed after {@code readRevision}.
     * Unlike a comparison in a {@link Txn}, this also detects a key that was created and deleted again. It is the last
     * step of {@link #transact}, for callers that got their data elsewhere, such as from a watch.
     *
     * @param writes puts, adds, deletes, messages and settlements
     * @return the revision of the commit
     * @throws ConflictException if a key has changed; the exception names it
     * @throws CompactedException if {@code readRevision} has been compacted
     */
    long commitIfUnchanged(long readRevision, List<KeyRange> reads, List<Op> writes);
}
