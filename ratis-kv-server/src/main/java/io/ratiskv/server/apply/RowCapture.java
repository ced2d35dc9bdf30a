package io.ratiskv.server.apply;

import io.ratiskv.server.storage.RocksStore;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Captures the store's rows as they are after a chosen entry. At most one request is pending.
 *
 * <p>Thread: {@link #entryApplied} on the writer; {@link #at} on any.
 */
public final class RowCapture {
    private static final Duration WRITER_WAIT_MAX = Duration.ofSeconds(1);

    private final RocksStore store;
    private final Lock writer;
    private final Supplier<Applied> applied;

    // Guarded by the writer's lock.
    private long wantedIndex;
    private @Nullable Consumer<ComparableRows> wanting;

    RowCapture(RocksStore store, Lock writer, Supplier<Applied> applied) {
        this.store = store;
        this.writer = writer;
        this.applied = applied;
    }

    /**
     * Passes the rows to the receiver now or when the entry has been applied, unless another request replaces this one.
     *
     * @param receiver must not block, and must see to it that the rows are closed
     * @return false if the state is beyond that entry, or is occupied with a long one
     */
    public boolean at(long index, Consumer<ComparableRows> receiver) throws InterruptedException {
        if (!writer.tryLock(WRITER_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
            return false;
        }
        try {
            Applied now = applied.get();
            if (now.index() > index || (now.index() == index && now.commandsBeyond() > 0)) {
                return false;
            }
            wantedIndex = index;
            wanting = receiver;
            entryApplied(now.index());
            return true;
        } finally {
            writer.unlock();
        }
    }

    void entryApplied(long index) {
        Consumer<ComparableRows> receiver = wanting;
        if (receiver != null && index == wantedIndex) {
            wanting = null;
            receiver.accept(new ComparableRows(store.snapshot().bypassingCache()));
        }
    }
}
