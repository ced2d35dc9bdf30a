package io.ratiskv.client.internal.kv;

import static io.ratiskv.client.internal.cluster.BlockingCalls.await;

import io.ratiskv.client.Committed;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.Fence;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.TransactionBody;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchListener;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Commit;
import io.ratiskv.client.internal.codec.KeyRpcs;
import io.ratiskv.client.internal.local.Fenced;
import io.ratiskv.client.internal.local.TypedWatch;
import io.ratiskv.client.internal.support.Durations;
import io.ratiskv.client.internal.watch.ListeningWatch;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Implements {@link Kv} with blocking calls. A view holds only the options of its calls. */
public class BlockingKv implements Kv, TypedWatch.Source, Fenced {
    protected final Cluster cluster;
    protected final CallOptions options;

    protected BlockingKv(Cluster cluster, CallOptions options) {
        this.cluster = cluster;
        this.options = options;
    }

    @Override
    public List<Fence> fences() {
        return options.fences();
    }

    @Override
    public Kv withDeadline(Duration deadline) {
        return new BlockingKv(cluster, options.withDeadline(Durations.checkedDeadline(deadline)));
    }

    @Override
    public Kv withConsistency(Consistency consistency) {
        return new BlockingKv(cluster, options.withConsistency(consistency));
    }

    @Override
    public Kv withMinRevision(long revision) {
        return new BlockingKv(cluster, options.withMinRevision(revision));
    }

    @Override
    public Kv withFences(Fence... fences) {
        return new BlockingKv(cluster, options.withFences(List.of(fences)));
    }

    @Override
    public WatchHandle watch(Watch watch, WatchListener listener) {
        return new ListeningWatch(cluster, watch, options, listener);
    }

    @Override
    public PutResult put(Put put) {
        return await(cluster.call(KeyRpcs.put(put), options));
    }

    @Override
    public RangeResult range(Range range) {
        return await(cluster.range(range, options));
    }

    @Override
    public List<RangeResult> ranges(List<Range> ranges) {
        return new BatchRead(cluster, options, ranges, List.of()).await();
    }

    @Override
    public Iterator<RangeResult> pages(Range range) {
        return new PageIterator(cluster, options, range);
    }

    @Override
    public DeleteResult delete(Delete delete) {
        return await(cluster.call(KeyRpcs.delete(delete), options));
    }

    @Override
    public TxnResult txn(Txn txn) {
        return await(cluster.call(KeyRpcs.txn(txn), options));
    }

    @Override
    public long commitIfUnchanged(long readRevision, List<KeyRange> reads, List<Op> writes) {
        Commit commit = new Commit(readRevision, List.copyOf(reads), List.copyOf(writes));
        return await(cluster.call(KeyRpcs.commit(commit, 0), options)).revision();
    }

    @Override
    public <T extends @Nullable Object> Committed<T> transactReporting(TransactionBody<T> body) {
        return new TransactionRunner<>(cluster, options, body).run();
    }
}
