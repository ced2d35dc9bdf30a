package io.ratiskv.client.internal.watch;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.WatchCall;
import io.ratiskv.client.internal.support.BlockingSource;
import java.util.Optional;

/** Implements {@link WatchStream}: a watch whose items the application takes with blocking calls. */
public final class BlockingWatchStream extends BlockingSource<WatchItem> implements WatchStream {
    private final WatchCall call;
    private boolean endReported;

    public BlockingWatchStream(Cluster cluster, Watch watch, CallOptions options) {
        this.call = cluster.watch(watch, options, this::ready);
        BlockingCalls.await(call.started());
    }

    @Override
    protected Optional<WatchItem> pollNow() {
        Optional<WatchItem> item = call.poll();
        if (item.isPresent()) {
            return item;
        }
        Optional<KvException> end = call.end();
        if (end.isPresent()) {
            throw reported(end.get());
        }
        return Optional.empty();
    }

    /** Returns the reason to the first caller, and a {@link ClientClosedException} to later ones. */
    private RuntimeException reported(KvException reason) {
        if (endReported || reason instanceof ClientClosedException) {
            return new ClientClosedException(
                    reason instanceof ClientClosedException
                            ? String.valueOf(reason.getMessage())
                            : "the watch has ended",
                    Outcome.NOT_APPLIED,
                    null);
        }
        endReported = true;
        return BlockingCalls.forCaller(reason);
    }

    @Override
    public Optional<KvException> trouble() {
        return call.trouble();
    }

    @Override
    public long revision() {
        return call.revision();
    }

    @Override
    public void requestProgress() {
        call.requestProgress();
    }

    @Override
    public void close() {
        call.close();
    }
}
