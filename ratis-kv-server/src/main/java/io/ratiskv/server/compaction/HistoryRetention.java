package io.ratiskv.server.compaction;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.config.CompactionConfig;
import java.time.Duration;

/**
 * Computes the revision up to which history should be compacted; 0 means that no compaction is due.
 *
 * <p>Thread-safe.
 */
final class HistoryRetention {
    /**
     * Clusters that were created with this log format or a later one compact history by default. Older clusters
     * promised to retain all history, so their applications may read old revisions and resume watches from them.
     */
    static final int BOUNDED_SINCE_FORMAT = 4;

    private final CompactionConfig config;

    HistoryRetention(CompactionConfig config) {
        this.config = config;
    }

    /** Applies retention by count and by age, whichever compacts more. */
    long outlived(ReplicatedState state) {
        int revisions = config.retainRevisions();
        long byNumber = revisions == 0 ? 0 : state.retention().keepingRevisions(revisions);
        long millis = config.retainTime().orElseGet(() -> usual(state)).toMillis();
        long byAge = millis == 0 ? 0 : state.retention().keepingMillis(millis);
        // Clients of etcd read a range and then watch from the revision that they read, however long ago it was
        // written.
        return Math.max(byNumber, Math.min(byAge, state.retention().keepingRevisions(2)));
    }

    private Duration usual(ReplicatedState state) {
        boolean bounded = config.retainRevisions() == 0 && state.beganWith() >= BOUNDED_SINCE_FORMAT;
        return bounded ? CompactionConfig.USUAL_RETAIN_TIME : Duration.ZERO;
    }

    /** Returns the revision that members need compacted while space is low, limited by the minimum retention time. */
    long underPressure(ReplicatedState state, long revisionNeeded) {
        if (revisionNeeded <= state.compactRevision()) {
            return 0;
        }
        long millis = config.pressedRetainTime().toMillis();
        long oldEnough = millis == 0
                ? state.retention().keepingRevisions(1)
                : state.retention().keepingMillis(millis);
        return Math.min(revisionNeeded, oldEnough);
    }
}
