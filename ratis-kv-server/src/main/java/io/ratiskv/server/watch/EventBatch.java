package io.ratiskv.server.watch;

import io.ratiskv.server.mvcc.KeyEvent;
import java.util.List;

/**
 * All key events between two revisions of a store, in order.
 *
 * @param after the revision before that of the first event
 * @param revision the store's revision when all these events were visible
 * @param compactRevision the oldest readable revision at that time; 0 if nothing was compacted
 */
public record EventBatch(long after, long revision, long compactRevision, List<KeyEvent> events) {
    /** The approximate memory that the events retain. */
    public long sizeBytes() {
        long bytes = 0;
        for (KeyEvent event : events) {
            bytes += event.sizeBytes(true);
        }
        return bytes;
    }
}
