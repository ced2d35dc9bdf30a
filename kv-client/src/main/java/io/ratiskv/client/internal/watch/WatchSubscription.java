package io.ratiskv.client.internal.watch;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.KvException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.CallbackKind;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.WatchCall;
import io.ratiskv.client.internal.support.PollingSubscription;
import java.util.Optional;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** Delivers the items of a watch to one subscriber. */
public final class WatchSubscription extends PollingSubscription<WatchItem> {
    private final Cluster cluster;
    private final Watch watch;
    private final CallOptions options;
    private volatile @Nullable WatchCall call;

    private WatchSubscription(
            Cluster cluster, Watch watch, CallOptions options, Flow.Subscriber<? super WatchItem> subscriber) {
        super(cluster.callbacks(CallbackKind.LISTENER), subscriber);
        this.cluster = cluster;
        this.watch = watch;
        this.options = options;
    }

    /** Returns a publisher that opens a watch for each subscriber. */
    public static Flow.Publisher<WatchItem> publisher(Cluster cluster, Watch watch, CallOptions options) {
        requireNonNull(watch, "watch");
        return subscriber -> new WatchSubscription(cluster, watch, options, subscriber).start();
    }

    @Override
    protected void openSource() {
        call = cluster.watch(watch, options.waiting(false), this::ready);
    }

    @Override
    protected Optional<WatchItem> pollSource() {
        return Optional.ofNullable(call).flatMap(WatchCall::poll);
    }

    @Override
    protected Optional<KvException> sourceEnd() {
        return Optional.ofNullable(call).flatMap(WatchCall::end);
    }

    @Override
    protected void closeSource() {
        Optional.ofNullable(call).ifPresent(WatchCall::close);
    }
}
