package io.ratiskv.server.mvcc;

import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The keys of an interval that were created or deleted after the revision of a scan. Only for these can the scan's view
 * differ from that of {@link EmptyRanges}. They are collected on demand.
 *
 * <p>Thread: that of the scan.
 */
final class KeyTurnover {
    private static final int KEYS_MAX = 8_192;
    private static final long UNKNOWN = -1;

    private final RecentChanges recent;
    private final KeyInterval interval;
    private final NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private long upTo;

    KeyTurnover(RecentChanges recent, KeyInterval interval, long revision) {
        this.recent = recent;
        this.interval = interval;
        this.upTo = revision;
    }

    /** Whether {@link #keys} is complete up to a revision, after an update if necessary. */
    boolean reaches(long revision) {
        return revision <= upTo || update();
    }

    /** Collects the keys up to the newest change. Returns false if there are too many, or the scan is too old. */
    boolean update() {
        upTo = recent.visitTurnover(upTo, key -> !interval.contains(key) || !keys.add(key) || keys.size() <= KEYS_MAX)
                .orElse(UNKNOWN);
        if (upTo == UNKNOWN) {
            keys.clear();
        }
        return upTo != UNKNOWN;
    }

    NavigableSet<byte[]> keys() {
        return keys;
    }
}
