package io.ratiskv.client;

import java.time.Duration;
import java.util.Optional;

/**
 * An open watch from which the application takes items. It resumes automatically and silently after lost connections,
 * member failures and leader changes. The end of the watch is always reported.
 *
 * <p>The client buffers at most the watch's window plus one frame; further items wait at the member. After a lost
 * connection, the watch resumes once the buffered items have been taken. A stream is thread-safe, but intended for one
 * consumer.
 */
public interface WatchStream extends AutoCloseable {
    /**
     * Waits for the next item and returns it.
     *
     * @throws CompactedException if the next change was compacted, unless the watch {@linkplain Watch#resets resets}
     * @throws FutureRevisionException if the watch starts at a revision that does not exist yet
     * @throws InvalidRequestException if the watch's settings are invalid
     * @throws PermissionDeniedException if the user may not read the range, unless the watch
     *     {@linkplain Watch#resumingWhenDenied resumes when denied}
     * @throws LimitReachedException if the watch could not be opened because no member accepts another watch
     * @throws ClientClosedException if the watch or the client was closed, or one of the other exceptions was already
     *     thrown
     */
    WatchItem next() throws InterruptedException;

    /** Like {@link #next}, but returns empty if no item arrives within the timeout. */
    Optional<WatchItem> poll(Duration timeout) throws InterruptedException;

    /** Returns the revision up to which the items taken so far contain all changes; 0 before the first item. */
    long revision();

    /** See {@link WatchHandle#trouble}. */
    default Optional<KvException> trouble() {
        return Optional.empty();
    }

    /** Requests a {@link WatchItem.Progress}, which arrives after all changes that the member has applied so far. */
    void requestProgress();

    /** Closes the watch and drops its buffered items. */
    @Override
    void close();
}
