package io.ratiskv.client.internal.cluster;

import io.ratiskv.client.KvException;
import io.ratiskv.client.WatchItem;
import java.util.Optional;

/** An open watch. Members send more items only as the buffered ones are taken. Thread-safe. */
public interface WatchCall {
    /**
     * Returns a call that succeeds once no later write can precede the start of the watch. It fails if the watch ends
     * before that.
     */
    Call<Boolean> started();

    /** Returns the next item without blocking, if there is one. */
    Optional<WatchItem> poll();

    /** Returns why the watch has ended; empty while it may deliver more items. */
    Optional<KvException> end();

    /** Returns why the watch is suspended. Once that has ended, the missed items are ready to be taken. */
    Optional<KvException> trouble();

    /** Returns the revision up to which the items taken so far contain all changes; 0 before the first item. */
    long revision();

    /** Asks the member for a progress mark. */
    void requestProgress();

    /** Closes the watch and drops its buffered items. */
    void close();
}
