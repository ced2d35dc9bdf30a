package io.ratiskv.server.apply;

import io.ratiskv.server.mvcc.HistoryLayout;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreFormat;
import io.ratiskv.server.storage.StoreReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which builds can open a state: the newest format of any entry in it, and the newest format known to the build
 * that created it.
 *
 * <p>Thread: the writer raises the format; any thread may read it.
 */
final class StateFormat {
    private static final Logger LOG = LoggerFactory.getLogger(StateFormat.class);

    private volatile int newest;
    private volatile int beganWith;

    StateFormat(StoreReader store) {
        newest = StoreFormat.of(store);
        beganWith = StoreFormat.began(store);
    }

    int newest() {
        return newest;
    }

    int beganWith() {
        return beganWith;
    }

    /** Where superseded states are stored while an entry of this format is applied. */
    HistoryLayout layout(int entryFormat) {
        return HistoryLayout.of(Math.max(newest, entryFormat));
    }

    /**
     * Records the format in the batch that needs it: an older build then refuses the store, instead of misreading rows.
     */
    void raise(StoreBatch batch, long index, int entryFormat) {
        if (entryFormat > newest) {
            StoreFormat.put(batch, entryFormat);
            newest = entryFormat;
            LOG.info(
                    "From entry {} on the store has format {}: versions that do not read it do not start on it.",
                    index,
                    entryFormat);
        }
    }

    /** Records the format with which the state is created. An empty state may still adopt that of a newer build. */
    void begin(StoreBatch batch, boolean empty, int writerReads) {
        if (empty && writerReads > beganWith) {
            StoreFormat.begin(batch, writerReads);
            beganWith = writerReads;
        }
    }
}
