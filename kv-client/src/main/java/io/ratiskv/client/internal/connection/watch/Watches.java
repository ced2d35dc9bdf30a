package io.ratiskv.client.internal.connection.watch;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.Watch;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.WatchCall;
import io.ratiskv.client.internal.connection.retry.Network;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Holds the open watches of a client. Thread: network, except where noted. */
public final class Watches {
    private final Network network;
    private final Duration deadline;
    private final Set<ResumingWatch> live = ConcurrentHashMap.newKeySet();
    private final SharedEvents events = new SharedEvents();
    private final IncompleteRevisions incomplete = new IncompleteRevisions();
    private @Nullable KvException over;

    public Watches(Network network, Duration deadline) {
        this.network = network;
        this.deadline = deadline;
    }

    /** Opens a watch with the minimum revision and the deadline of a view. Thread: any. */
    public WatchCall open(Watch asked, CallOptions options, Runnable ready) {
        Watch watch = asked.minRevision(Math.max(asked.minRevision(), options.minRevision()));
        WatchMessages.check(watch);
        boolean isAwaited = watch.fromRevision() <= 0 && !watch.snapshot() && !watch.startsInBackground();
        if (isAwaited && !options.mayWait()) {
            watch = watch.preferringLeader(); // The client's writes wait for it, and must not depend on a follower.
        }
        WatchBuffer call = new WatchBuffer(ready, network.thread());
        ResumingWatch resuming = new ResumingWatch(network, deadline, watch, events, incomplete, call, live::remove);
        call.start(resuming);
        if (!isAwaited) {
            call.started().complete(true);
        }
        try {
            network.loop().execute(() -> begin(resuming, options.deadline()));
        } catch (RejectedExecutionException e) {
            call.endNow(new ClientClosedException("the client is closed", Outcome.NOT_APPLIED, null));
        }
        return call;
    }

    private void begin(ResumingWatch watch, Duration startWithin) {
        KvException reason = over;
        if (reason != null) {
            watch.end(reason);
        } else {
            live.add(watch);
            watch.start(startWithin);
        }
    }

    /** Returns the lag of the slowest watch; see {@link WatchBuffer#lagNanos}. Thread: any. */
    public Duration lag() {
        return Duration.ofNanos(
                live.stream().mapToLong(ResumingWatch::lagNanos).max().orElse(0));
    }

    /** Ends all current and future watches with {@code reason}. Thread: any. */
    public void endAll(KvException reason) {
        network.loop().execute(() -> {
            over = reason;
            List.copyOf(live).forEach(watch -> watch.end(reason));
        });
    }
}
