package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Specifies the changes that a watch delivers. Instances are immutable; the methods return modified copies.
 *
 * <p>By default a watch delivers every change to its range that begins after {@link KvClient#watch(Watch) watch} has
 * returned. Each change is delivered once, in revision order, together with the other changes of its revision. This
 * holds across lost connections, member failures and leader changes, for as long as the watch is open.
 *
 * <p>A watch fails with {@link CompactedException} if its next change is no longer in the revision history, which is
 * also the case after a restore. To receive the current state instead, use {@link #fromSnapshot} or
 * {@link #resettingWhenCompacted}, and handle {@link WatchItem.Reset}.
 *
 * @param fromRevision the first revision to deliver; 0 to start now
 * @param snapshot whether to deliver the range's state first, followed by its changes
 * @param previous whether each event includes the key's previous state, unless that is compacted
 * @param puts whether to deliver puts
 * @param deletes whether to deliver deletions
 * @param coalesced whether a watch that falls behind receives only the latest state of each key
 * @param resetsWhenCompacted what {@link #resettingWhenCompacted} or {@link #failingWhenCompacted} has stated; see
 *     {@link #resets}
 * @param progress the maximum time without an item; zero for the member's default
 * @param windowBytes the maximum number of bytes that a member sends ahead of the application; 0 for the member's
 *     default, which is also the upper limit
 * @param name the name shown to operators who list watches
 * @param minRevision the serving member must have applied at least this revision; 0 for the view's setting
 * @param waiters see {@link #ofWaiters}
 * @param resumesWhenDenied see {@link #resumingWhenDenied}
 * @param prefersLeader see {@link #preferringLeader}
 * @param startsInBackground see {@link #startingInBackground}
 */
public record Watch(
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
        boolean startsInBackground) {
    public Watch {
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

    /** Returns a watch of these keys, with the default settings. */
    public static Watch of(KeyRange keys) {
        return new Watch(
                keys,
                0,
                false,
                false,
                true,
                true,
                false,
                Optional.empty(),
                Duration.ZERO,
                0,
                "",
                0,
                Optional.empty(),
                false,
                false,
                false);
    }

    /** Returns a watch of one key. */
    public static Watch key(String key) {
        return of(KeyRange.key(key));
    }

    /** Returns a watch of all keys with this prefix. */
    public static Watch prefix(String prefix) {
        return of(KeyRange.prefix(prefix));
    }

    /**
     * Returns a watch of these waiters. It delivers both puts and deletions, without previous states. It may deliver
     * the deletion of a key that it has not delivered, and may repeat the entries of a snapshot or reset.
     */
    public static Watch ofWaiters(WaiterSelector selector) {
        return of(selector.keys()).with(draft -> draft.waiters = Optional.of(selector));
    }

    /** Returns whether the watch continues with a {@link WatchItem.Reset} when its next change has been compacted. */
    public boolean resets() {
        return resetsWhenCompacted.orElse(snapshot);
    }

    /** Delivers all changes from this revision on, provided that it is not compacted. */
    public Watch from(long revision) {
        return with(draft -> {
            draft.fromRevision = revision;
            draft.snapshot = false;
        });
    }

    /**
     * Delivers the state of the range first, followed by its changes. If those have been compacted, it delivers the
     * state again, as a {@link WatchItem.Reset}.
     */
    public Watch fromSnapshot() {
        return with(draft -> {
            draft.fromRevision = 0;
            draft.snapshot = true;
        });
    }

    /** Includes the key's previous state in each event. */
    public Watch withPrevious() {
        return with(draft -> draft.previous = true);
    }

    /** Delivers puts but no deletions. */
    public Watch onlyPuts() {
        return with(draft -> {
            draft.puts = true;
            draft.deletes = false;
        });
    }

    /** Delivers deletions but no puts. */
    public Watch onlyDeletes() {
        return with(draft -> {
            draft.puts = false;
            draft.deletes = true;
        });
    }

    /**
     * Delivers only the latest state of each key when the watch falls behind. The events of one revision may then
     * arrive in several items.
     */
    public Watch coalescing() {
        return with(draft -> draft.coalesced = true);
    }

    /**
     * Delivers the state of the range, as a {@link WatchItem.Reset}, in place of changes that have been compacted. With
     * {@link #from}, it lets a copy of the range resume at a stored revision of any age.
     */
    public Watch resettingWhenCompacted() {
        return with(draft -> draft.resetsWhenCompacted = Optional.of(true));
    }

    /** Fails with {@link CompactedException} instead of delivering a reset, even after {@link #fromSnapshot}. */
    public Watch failingWhenCompacted() {
        return with(draft -> draft.resetsWhenCompacted = Optional.of(false));
    }

    /**
     * Starts the watch whenever the cluster accepts it, without a deadline, and does not wait for that. <b>It delivers
     * only the changes after the revision of its first item</b>, so read the keys once that has arrived. A watch with a
     * revision or a snapshot always starts in the background, and misses nothing.
     */
    public Watch startingInBackground() {
        return with(draft -> draft.startsInBackground = true);
    }

    /**
     * Keeps the watch open while the cluster refuses the client's credentials or permissions, instead of failing with
     * {@link PermissionDeniedException} or {@link TlsException}. The watch is then <i>suspended</i>: it reports the
     * reason as its {@link WatchHandle#trouble trouble}, retries about once a second, and resumes at its position.
     * A watch that is refused while {@link KvClient#watch(Watch) watch} waits for it has no position, and fails.
     */
    public Watch resumingWhenDenied() {
        return with(draft -> draft.resumesWhenDenied = true);
    }

    /**
     * Lets the leader serve the watch, unless the client has a nearest member. Other members learn of a write half a
     * round trip later, or on a fast network up to 15 ms later. Use this for few watches, since it does not spread
     * their load.
     */
    public Watch preferringLeader() {
        return with(draft -> draft.prefersLeader = true);
    }

    /** Delivers a {@link WatchItem.Progress} after this time without changes. */
    public Watch progressEvery(Duration newProgress) {
        return with(draft -> draft.progress = newProgress);
    }

    /** Sets how many bytes a member may send ahead of the application. */
    public Watch window(int newWindowBytes) {
        return with(draft -> draft.windowBytes = newWindowBytes);
    }

    /** Sets the name that operators see. */
    public Watch named(String newName) {
        return with(draft -> draft.name = newName);
    }

    /** Requires the serving member to have applied at least this revision. */
    public Watch minRevision(long newMinRevision) {
        return with(draft -> draft.minRevision = newMinRevision);
    }

    Watch over(KeyRange newKeys) {
        return with(draft -> draft.keys = newKeys);
    }

    private Watch with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return draft.done();
    }

    /** A mutable copy, from which the modified instance is built. */
    private static final class Draft {
        private KeyRange keys;
        private long fromRevision;
        private boolean snapshot;
        private boolean previous;
        private boolean puts;
        private boolean deletes;
        private boolean coalesced;
        private Optional<Boolean> resetsWhenCompacted;
        private Duration progress;
        private int windowBytes;
        private String name;
        private long minRevision;
        private Optional<WaiterSelector> waiters;
        private boolean resumesWhenDenied;
        private boolean prefersLeader;
        private boolean startsInBackground;

        Draft(Watch watch) {
            keys = watch.keys;
            fromRevision = watch.fromRevision;
            snapshot = watch.snapshot;
            previous = watch.previous;
            puts = watch.puts;
            deletes = watch.deletes;
            coalesced = watch.coalesced;
            resetsWhenCompacted = watch.resetsWhenCompacted;
            progress = watch.progress;
            windowBytes = watch.windowBytes;
            name = watch.name;
            minRevision = watch.minRevision;
            waiters = watch.waiters;
            resumesWhenDenied = watch.resumesWhenDenied;
            prefersLeader = watch.prefersLeader;
            startsInBackground = watch.startsInBackground;
        }

        Watch done() {
            return new Watch(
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
