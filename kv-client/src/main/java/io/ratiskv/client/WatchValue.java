package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;

/** Implements {@link Watch}, which is an interface so that its factories cannot be called on an instance. */
record WatchValue(
        KeyRange keys,
        long fromRevision,
        boolean snapshot,
        boolean previous,
        boolean puts,
        boolean deletes,
        boolean coalesced,
        Optional<Boolean> resetsWhenCompacted,
        Duration progress,
        int windowBytes,
        String name,
        long minRevision,
        Optional<WaiterSelector> waiters,
        boolean resumesWhenDenied,
        boolean prefersLeader,
        boolean startsInBackground)
        implements Watch {
    WatchValue {
        requireNonNull(keys, "keys");
        requireNonNull(resetsWhenCompacted, "resetsWhenCompacted");
        requireNonNull(progress, "progress");
        requireNonNull(name, "name");
        requireNonNull(waiters, "waiters");
        if (fromRevision < 0) {
            throw new InvalidArgumentException("watch.start_revision", "must not be negative, is " + fromRevision);
        }
        if (snapshot && fromRevision > 0) {
            throw new InvalidArgumentException(
                    "watch.start_revision",
                    "cannot be set for a watch with a snapshot, which starts at the snapshot's revision");
        }
        if (!puts && !deletes) {
            throw new InvalidArgumentException("watch.no_put", "a watch without puts and deletions delivers nothing");
        }
        if (progress.isNegative() || progress.toMillis() > Integer.MAX_VALUE) {
            throw new InvalidArgumentException("watch.progress_ms", "is out of range: " + progress);
        }
        if (windowBytes < 0) {
            throw new InvalidArgumentException("watch.window_bytes", "must not be negative, is " + windowBytes);
        }
    }

    /** A mutable copy, from which the modified instance is built. */
    static final class Draft {
        KeyRange keys;
        long fromRevision;
        boolean snapshot;
        boolean previous;
        boolean puts;
        boolean deletes;
        boolean coalesced;
        Optional<Boolean> resetsWhenCompacted;
        Duration progress;
        int windowBytes;
        String name;
        long minRevision;
        Optional<WaiterSelector> waiters;
        boolean resumesWhenDenied;
        boolean prefersLeader;
        boolean startsInBackground;

        Draft(Watch watch) {
            keys = watch.keys();
            fromRevision = watch.fromRevision();
            snapshot = watch.snapshot();
            previous = watch.previous();
            puts = watch.puts();
            deletes = watch.deletes();
            coalesced = watch.coalesced();
            resetsWhenCompacted = watch.resetsWhenCompacted();
            progress = watch.progress();
            windowBytes = watch.windowBytes();
            name = watch.name();
            minRevision = watch.minRevision();
            waiters = watch.waiters();
            resumesWhenDenied = watch.resumesWhenDenied();
            prefersLeader = watch.prefersLeader();
            startsInBackground = watch.startsInBackground();
        }

        Watch done() {
            return new WatchValue(
                    keys,
                    fromRevision,
                    snapshot,
                    previous,
                    puts,
                    deletes,
                    coalesced,
                    resetsWhenCompacted,
                    progress,
                    windowBytes,
                    name,
                    minRevision,
                    waiters,
                    resumesWhenDenied,
                    prefersLeader,
                    startsInBackground);
        }
    }
}
