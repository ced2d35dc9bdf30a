package io.ratiskv.client.memory;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Admin;
import io.ratiskv.client.AsyncAdmin;
import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.Committed;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.Fence;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Leases;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.TransactionBody;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.internal.local.KnownGrants;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.function.Function;

/**
 * A client of a {@link MemoryStore}. A test can pause it like a stopped process, cut it off from the store, or override
 * methods to inject faults. Its views call the overridden methods, except for writes with fences.
 */
public class MemoryKv implements KvClient, KnownGrants {
    /** The keys in a page; few, so that tests see ranges of several pages. */
    private static final int PAGE = 3;

    private final MemoryStore store;
    private final String identity;
    private final Consistency consistency;
    private final List<Consistency> reads = new CopyOnWriteArrayList<>();
    private final List<WatchStream> watches = new CopyOnWriteArrayList<>();
    private final boolean restartsOnClose;
    private volatile MemoryProcess process;

    /**
     * Creates a client with a store of its own, for a series of commands that each close their client. After {@link
     * #close} it stands for a new process.
     */
    public MemoryKv() {
        this(new MemoryStore(), "memory", Consistency.LINEARIZABLE, true);
    }

    protected MemoryKv(MemoryStore store, String identity, Consistency consistency) {
        this(store, identity, consistency, false);
    }

    private MemoryKv(MemoryStore store, String identity, Consistency consistency, boolean restartsOnClose) {
        this.store = store;
        this.identity = identity;
        this.consistency = consistency;
        this.restartsOnClose = restartsOnClose;
        this.process = new MemoryProcess(store, identity);
    }

    public MemoryStore store() {
        return store;
    }

    /** Runs {@code action} whenever a lease is about to be granted. */
    public void onGrant(Runnable action) {
        process.onGrant = action;
    }

    /** Holds back its timers until {@link #resume}, while its clock keeps running. */
    public void pause() {
        process.pause();
    }

    public void resume() {
        process.resume();
    }

    /** Sets whether its calls fail because the store is unreachable. */
    public void cut(boolean cut) {
        process.cut = cut;
    }

    /** Returns the requested consistency of each read outside a transaction. */
    public List<Consistency> reads() {
        return List.copyOf(reads);
    }

    @Override
    public Kv withDeadline(Duration deadline) {
        return this;
    }

    @Override
    public Kv withMinRevision(long revision) {
        return this;
    }

    @Override
    public Kv withConsistency(Consistency newConsistency) {
        return new View(newConsistency, List.of());
    }

    @Override
    public Kv withFences(Fence... newFences) {
        return new View(consistency, List.of(newFences));
    }

    @Override
    public PutResult put(Put put) {
        process.check();
        return store.put(put, List.of());
    }

    @Override
    public DeleteResult delete(Delete delete) {
        process.check();
        return store.delete(delete, List.of());
    }

    @Override
    public TxnResult txn(Txn txn) {
        process.check();
        return store.txn(txn, List.of());
    }

    @Override
    public <T> Committed<T> transactReporting(TransactionBody<T> body) {
        process.check();
        return store.transact(body, List.of());
    }

    @Override
    public RangeResult range(Range range) {
        process.check();
        reads.add(range.consistency().orElse(consistency));
        return store.range(range);
    }

    @Override
    public Iterator<RangeResult> pages(Range range) {
        RangeResult all = range(range);
        List<RangeResult> pages = new ArrayList<>();
        int size = all.entries().size();
        for (int from = 0; from == 0 || from < size; from += PAGE) {
            int to = Math.min(size, from + PAGE);
            boolean last = to == size;
            pages.add(new RangeResult(
                    all.revision(),
                    all.entries().subList(from, to),
                    last ? all.more() : true,
                    last ? all.nextKey() : Optional.of(all.entries().get(to).key()),
                    OptionalLong.empty(),
                    Duration.ZERO));
        }
        return pages.iterator();
    }

    /** Supports only {@code admin().status}. */
    @Override
    public AsyncKvClient async() {
        AsyncAdmin admin =
                only(AsyncAdmin.class, "status", arguments -> store.admin.statusLater((String) arguments[0]));
        return only(AsyncKvClient.class, "admin", arguments -> admin);
    }

    /** Returns an implementation of {@code type} that supports only the methods with this name. */
    public static <T> T only(Class<T> type, String name, Function<Object[], Object> result) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (!method.getName().equals(name)) {
                throw new UnsupportedOperationException(method.getName());
            }
            return result.apply(args);
        }));
    }

    @Override
    public Admin admin() {
        return store.admin;
    }

    /** Lists no queues. A test that needs one uses a real member. */
    @Override
    public Queues queues() {
        return only(Queues.class, "list", none -> List.of());
    }

    @Override
    public AccessControl accessControl() {
        throw new UnsupportedOperationException("access control needs an EmbeddedMember");
    }

    @Override
    public Leases leases() {
        return new MemoryLeases(store, process);
    }

    @Override
    public WatchStream watch(Watch watch) {
        process.check();
        return open(watch);
    }

    @Override
    public WatchHandle watch(Watch watch, WatchListener listener) {
        WatchStream stream = open(watch);
        Thread thread = new Thread(() -> deliver(stream, listener), "memory-watch");
        thread.setDaemon(true);
        thread.start();
        return new WatchHandle() {
            @Override
            public long revision() {
                return stream.revision();
            }

            @Override
            public void requestProgress() {}

            @Override
            public void close() {
                stream.close();
            }
        };
    }

    private static void deliver(WatchStream stream, WatchListener listener) {
        try {
            while (true) {
                listener.told(stream.next());
            }
        } catch (ClientClosedException closed) {
            listener.ended(Optional.empty());
        } catch (InterruptedException | RuntimeException failure) {
            listener.ended(Optional.of(failure));
        }
    }

    private WatchStream open(Watch watch) {
        WatchStream stream = store.open(watch);
        watches.add(stream);
        return stream;
    }

    @Override
    public Flow.Publisher<WatchItem> publish(Watch watch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Resolution resolve(RequestId requestId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long commitIfUnchanged(long readRevision, List<KeyRange> readKeys, List<Op> writes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Duration watchLag() {
        return Duration.ZERO;
    }

    @Override
    public long historyChanges() {
        return 0;
    }

    @Override
    public List<RequestId> unresolved() {
        return List.of();
    }

    @Override
    public void abandon(RequestId requestId) {}

    @Override
    public String identity() {
        return identity;
    }

    @Override
    public void close() {
        MemoryProcess closing = process;
        if (restartsOnClose) {
            process = new MemoryProcess(store, identity);
        }
        closing.close();
        watches.forEach(WatchStream::close);
    }

    @Override
    public void close(Duration drain) {
        close();
    }

    private final class View implements Kv {
        private final Consistency viewConsistency;
        private final List<Fence> fences;

        View(Consistency viewConsistency, List<Fence> fences) {
            this.viewConsistency = viewConsistency;
            this.fences = fences;
        }

        @Override
        public Kv withDeadline(Duration deadline) {
            return this;
        }

        @Override
        public Kv withMinRevision(long revision) {
            return this;
        }

        @Override
        public Kv withConsistency(Consistency newConsistency) {
            return new View(newConsistency, fences);
        }

        @Override
        public Kv withFences(Fence... newFences) {
            return new View(viewConsistency, List.of(newFences));
        }

        @Override
        public PutResult put(Put put) {
            process.check();
            return fences.isEmpty() ? MemoryKv.this.put(put) : store.put(put, fences);
        }

        @Override
        public DeleteResult delete(Delete delete) {
            process.check();
            return fences.isEmpty() ? MemoryKv.this.delete(delete) : store.delete(delete, fences);
        }

        @Override
        public TxnResult txn(Txn txn) {
            process.check();
            return fences.isEmpty() ? MemoryKv.this.txn(txn) : store.txn(txn, fences);
        }

        @Override
        public <T> Committed<T> transactReporting(TransactionBody<T> body) {
            process.check();
            return fences.isEmpty() ? MemoryKv.this.transactReporting(body) : store.transact(body, fences);
        }

        @Override
        public RangeResult range(Range range) {
            return MemoryKv.this.range(withDefaults(range));
        }

        @Override
        public Iterator<RangeResult> pages(Range range) {
            return MemoryKv.this.pages(withDefaults(range));
        }

        @Override
        public long commitIfUnchanged(long readRevision, List<KeyRange> readKeys, List<Op> writes) {
            throw new UnsupportedOperationException();
        }

        private Range withDefaults(Range range) {
            return range.consistency(range.consistency().orElse(viewConsistency));
        }
    }

    /** Its user may read all keys. */
    @Override
    public Optional<Reader> readerOf(List<KeyRange> keys) {
        return Optional.of(txn -> Optional.of(txn(txn)));
    }
}
