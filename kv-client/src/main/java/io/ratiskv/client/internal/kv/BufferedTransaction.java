package io.ratiskv.client.internal.kv;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.AbstractTransaction;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Delete;
import io.ratiskv.client.Fence;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.Commit;
import io.ratiskv.client.internal.local.DeletedKeys;
import io.ratiskv.client.internal.local.Fenced;
import io.ratiskv.client.internal.support.Locks;
import io.ratiskv.client.internal.support.TransactionThread;
import io.ratiskv.protocol.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Buffers one attempt of a transaction: the ranges that it read, their revision, and its writes by key. */
public final class BufferedTransaction extends AbstractTransaction implements Fenced {
    /** Reads the store, as {@link BatchRead} does. It is called by one thread at a time, and not after the end. */
    public interface Store {
        List<RangeResult> read(List<Range> wanted, List<Range> optional);
    }

    private static final String ENDED = "the transaction has ended";

    private final Store store;
    private final Set<KeyRange> reads = new LinkedHashSet<>();
    private final Set<Op> rangeDeletes = new LinkedHashSet<>();

    private final List<Message> messages = new ArrayList<>();
    private final List<Settlement> settlements = new ArrayList<>();

    private final List<KvException> failures = new CopyOnWriteArrayList<>();
    private volatile List<Fence> fences = List.of();
    private volatile boolean closed;
    private volatile boolean hasReturned;

    /** Guards the following fields. */
    private final ReentrantLock reading = new ReentrantLock();

    /** What the previous attempt has fetched. It causes no conflict unless this attempt reads it too. */
    private final Set<Range> expected;

    /** At most one frame of a response. */
    private final Map<Range, RangeResult> prefetched = new HashMap<>();

    private final List<Range> fetched = new ArrayList<>();

    /** @param expected the result of the previous attempt's {@link #end}, to be fetched with the first read */
    public BufferedTransaction(Store store, List<Range> expected) {
        this.store = store;
        this.expected = new LinkedHashSet<>(expected);
    }

    /** Records the tokens that the commit will carry. */
    void commitsWith(List<Fence> tokens) {
        fences = tokens;
    }

    @Override
    public List<Fence> fences() {
        return fences;
    }

    @Override
    protected List<RangeResult> readStoreTogether(List<Range> ranges) {
        reading.lock();
        try {
            checkOpen();
            for (int i = 0; i < ranges.size() && fetched.size() < BatchRead.REQUEST_RANGES_MAX; i++) {
                fetched.add(ranges.get(i).atRevision(0));
            }
            if (!expected.isEmpty()) {
                return readAndPrefetch(ranges);
            }
            return prefetched.isEmpty() ? store.read(ranges, List.of()) : readUnlessPrefetched(ranges);
        } catch (KvException e) {
            failures.add(e);
            throw e;
        } finally {
            reading.unlock();
        }
    }

    private List<RangeResult> readAndPrefetch(List<Range> ranges) {
        ranges.forEach(expected::remove);
        List<Range> optional = List.copyOf(expected);
        expected.clear();
        List<RangeResult> results = store.read(ranges, optional);
        for (int i = ranges.size(); i < results.size(); i++) {
            RangeResult result = results.get(i);
            prefetched.put(optional.get(i - ranges.size()).atRevision(result.revision()), result);
        }
        return results.subList(0, ranges.size());
    }

    private List<RangeResult> readUnlessPrefetched(List<Range> ranges) {
        List<Range> missing =
                ranges.stream().filter(range -> !prefetched.containsKey(range)).toList();
        Iterator<RangeResult> read = missing.isEmpty()
                ? Collections.emptyIterator()
                : store.read(missing, List.of()).iterator();
        List<RangeResult> results = new ArrayList<>();
        for (Range range : ranges) {
            RangeResult known = prefetched.get(range);
            results.add(known == null ? read.next() : known);
        }
        return results;
    }

    @Override
    public void deleteRange(KeyRange keys) {
        underTransactionLock(() -> {
            super.deleteRange(keys);
            if (!keys.isSingleKey()) {
                rangeDeletes.add(Delete.of(keys));
            }
        });
    }

    @Override
    protected void dependOn(KeyRange keys, List<KeyValue> stored) {
        checkOpen();
        reads.add(keys);
    }

    @Override
    protected void beforeWrite(boolean isNewKey) {
        checkWritable();
    }

    @Override
    public void send(Message message) {
        underTransactionLock(() -> {
            checkWritable();
            messages.add(requireNonNull(message, "message"));
        });
    }

    @Override
    public void settle(Settlement settlement) {
        underTransactionLock(() -> {
            checkWritable();
            settlements.add(requireNonNull(settlement, "settlement"));
        });
    }

    public List<Settlement> settlements() {
        return List.copyOf(settlements);
    }

    /**
     * Returns the commit request; empty if the transaction has no effect. Without reads there is nothing to validate,
     * and the read revision is 0.
     */
    public Optional<Commit> commit() {
        List<Op> shallHappen = writes();
        if (shallHappen.size() > Protocol.COMMIT_OPERATIONS_MAX) {
            // Instead of the gaps between the written keys, delete the whole ranges first.
            shallHappen.removeIf(
                    write -> write instanceof Delete delete && !delete.range().isSingleKey());
            shallHappen.addAll(0, rangeDeletes);
        }
        return shallHappen.isEmpty()
                ? Optional.empty()
                : Optional.of(new Commit(snapshotRevision().orElse(0), readsToValidate(), shallHappen));
    }

    /** Beyond the limit, omits the keys that a range already covers. */
    private List<KeyRange> readsToValidate() {
        if (reads.size() <= Protocol.COMMIT_OPERATIONS_MAX) {
            return List.copyOf(reads);
        }
        DeletedKeys covered = new DeletedKeys();
        reads.stream()
                .filter(read -> !read.isSingleKey())
                .forEach(range -> covered.remainderOf(range).forEach(covered::add));
        return reads.stream()
                .filter(read -> !read.isSingleKey() || !covered.contains(read.start()))
                .toList();
    }

    /**
     * Returns the writes in key order, then the messages in the order in which they were sent, then the settlements.
     */
    public List<Op> writes() {
        List<Op> operations = new ArrayList<>(bufferedWrites());
        operations.addAll(messages);
        operations.addAll(settlements);
        return operations;
    }

    /** Completes the reads that the body has not awaited, so that the commit has all writes of their callbacks. */
    public void finishReads(Duration timeout) {
        finishReads(timeout, null);
    }

    void finishReads(Duration timeout, @Nullable Object result) {
        if (!awaitStartedReads(timeout, result)) {
            throw BlockingCalls.withInterrupt(new UnavailableException(
                    "the transaction was not committed: it was interrupted, or its deadline has passed, while it waited"
                            + " for a returned future or a stage of its reads. These must not wait for the commit;"
                            + " to allow more time, use withDeadline",
                    List.of(),
                    null));
        }
    }

    /** Ends the body's access, waits for a fetch in progress, and returns what the attempt has fetched. */
    public List<Range> end() {
        underTransactionLock(() -> closed = true);
        return Locks.get(reading, () -> List.copyOf(fetched));
    }

    /** Ends the body's access. A failed read fails the transaction, even if the body caught its exception. */
    public void close() {
        hasReturned = true;
        end();
        if (!failures.isEmpty()) {
            throw failures.get(failures.size() - 1);
        }
    }

    /**
     * Returns the failure of a read that {@code join} has wrapped, or else the argument. A lost snapshot is also found
     * within the exception that the body has made of an {@link ExecutionException}.
     */
    RuntimeException unwrapped(RuntimeException thrown) {
        if (thrown instanceof CompletionException
                && thrown.getCause() instanceof KvException cause
                && failures.contains(cause)) {
            return cause;
        }
        if (thrown.getCause() instanceof ExecutionException checked
                && checked.getCause() instanceof CompactedException compacted
                && lostItsSnapshot(compacted)) {
            return compacted;
        }
        return thrown;
    }

    /** Returns whether the failure is the transaction's own, as opposed to that of another call in the body. */
    boolean isOver(KvException reason) {
        return closed || failures.contains(reason);
    }

    public boolean lostItsSnapshot(CompactedException compacted) {
        return failures.contains(compacted) && snapshotRevision().isPresent();
    }

    private void checkWritable() {
        if (closed) {
            throw TransactionThread.lateCall(ENDED);
        }
    }

    /** A body that throws leaves its started reads behind, which is not worth a log entry. */
    private void checkOpen() {
        if (closed) {
            throw hasReturned ? TransactionThread.lateCall(ENDED) : new IllegalStateException(ENDED);
        }
    }
}
