package io.ratiskv.client;

import io.ratiskv.client.WatchValue.Draft;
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
 */
public sealed interface Watch permits WatchValue {
    /** Returns the keys. */
    KeyRange keys();

    /** Returns the first revision to deliver; 0 to start now. */
    long fromRevision();

    /** Returns whether to deliver the range's state first, followed by its changes. */
    boolean snapshot();

    /** Returns whether each event includes the key's previous state, unless that is compacted. */
    boolean previous();

    /** Returns whether to deliver puts. */
    boolean puts();

    /** Returns whether to deliver deletions. */
    boolean deletes();

    /** Returns whether a watch that falls behind receives only the latest state of each key. */
    boolean coalesced();

    /**
     * Returns what {@link #resettingWhenCompacted} or {@link #failingWhenCompacted} has stated; see {@link #resets}.
     */
    Optional<Boolean> resetsWhenCompacted();

    /** Returns the maximum time without an item; zero for the member's default. */
    Duration progress();

    /**
     * Returns the maximum number of bytes that a member sends ahead of the application; 0 for the member's default,
     * which is also the upper limit.
     */
    int windowBytes();

    /** Returns the name shown to operators who list watches. */
    String name();

    /** Returns the revision that the serving member must have applied; 0 for the view's setting. */
    long minRevision();

    /** See {@link #ofWaiters}. */
    Optional<WaiterSelector> waiters();

    /** See {@link #resumingWhenDenied}. */
    boolean resumesWhenDenied();

    /** See {@link #preferringLeader}. */
    boolean prefersLeader();

    /** See {@link #startingInBackground}. */
    boolean startsInBackground();

    /** Returns a watch of these keys, with the default settings. */
    static Watch of(KeyRange keys) {
        return new WatchValue(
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
    static Watch key(String key) {
        return of(KeyRange.key(key));
    }

    /** Returns a watch of all keys with this prefix. */
    static Watch prefix(String prefix) {
        return of(KeyRange.prefix(prefix));
    }

    /**
     * Returns a watch of these waiters. It delivers both puts and deletions, without previous states. It may deliver
     * the deletion of a key that it has not delivered, and may repeat the entries of a snapshot or reset.
     */
    static Watch ofWaiters(WaiterSelector selector) {
        return of(selector.keys()).with(draft -> draft.waiters = Optional.of(selector));
    }

    /** Returns whether the watch continues with a {@link WatchItem.Reset} when its next change has been compacted. */
    default boolean resets() {
        return resetsWhenCompacted().orElse(snapshot());
    }

    /** Delivers all changes from this revision on, provided that it is not compacted. */
    default Watch from(long revision) {
        return with(draft -> {
            draft.fromRevision = revision;
            draft.snapshot = false;
        });
    }

    /**
     * Delivers the state of the range first, followed by its changes. If those have been compacted, it delivers the
     * state again, as a {@link WatchItem.Reset}.
     */
    default Watch fromSnapshot() {
        return with(draft -> {
            draft.fromRevision = 0;
            draft.snapshot = true;
        });
    }

    /** Includes the key's previous state in each event. */
    default Watch withPrevious() {
        return with(draft -> draft.previous = true);
    }

    /** Delivers puts but no deletions. */
    default Watch onlyPuts() {
        return with(draft -> {
            draft.puts = true;
            draft.deletes = false;
        });
    }

    /** Delivers deletions but no puts. */
    default Watch onlyDeletes() {
        return with(draft -> {
            draft.puts = false;
            draft.deletes = true;
        });
    }

    /**
     * Delivers only the latest state of each key when the watch falls behind. The events of one revision may then
     * arrive in several items.
     */
    default Watch coalescing() {
        return with(draft -> draft.coalesced = true);
    }

    /**
     * Delivers the state of the range, as a {@link WatchItem.Reset}, in place of changes that have been compacted. With
     * {@link #from}, it lets a copy of the range resume at a stored revision of any age.
     */
    default Watch resettingWhenCompacted() {
        return with(draft -> draft.resetsWhenCompacted = Optional.of(true));
    }

    /** Fails with {@link CompactedException} instead of delivering a reset, even after {@link #fromSnapshot}. */
    default Watch failingWhenCompacted() {
        return with(draft -> draft.resetsWhenCompacted = Optional.of(false));
    }

    /**
     * Starts the watch whenever the cluster accepts it, without a deadline, and does not wait for that. <b>It delivers
     * only the changes after the revision of its first item</b>, so read the keys once that has arrived. A watch with a
     * revision or a snapshot always starts in the background, and misses nothing.
     */
    default Watch startingInBackground() {
        return with(draft -> draft.startsInBackground = true);
    }

    /**
     * Keeps the watch open while the cluster refuses the client's credentials or permissions, instead of failing with
     * {@link PermissionDeniedException} or {@link TlsException}. The watch is then <i>suspended</i>: it reports the
     * reason as its {@link WatchHandle#trouble trouble}, retries about once a second, and resumes at its position.
     * A watch that is refused while {@link KvClient#watch(Watch) watch} waits for it has no position, and fails.
     */
    default Watch resumingWhenDenied() {
        return with(draft -> draft.resumesWhenDenied = true);
    }

    /**
     * Lets the leader serve the watch, unless the client has a nearest member. Other members learn of a write half a
     * round trip later, or on a fast network up to 15 ms later. Use this for few watches, since it does not spread
     * their load.
     */
    default Watch preferringLeader() {
        return with(draft -> draft.prefersLeader = true);
    }

    /** Delivers a {@link WatchItem.Progress} after this time without changes. */
    default Watch progressEvery(Duration newProgress) {
        return with(draft -> draft.progress = newProgress);
    }

    /** Sets how many bytes a member may send ahead of the application. */
    default Watch window(int newWindowBytes) {
        return with(draft -> draft.windowBytes = newWindowBytes);
    }

    /** Sets the name that operators see. */
    default Watch named(String newName) {
        return with(draft -> draft.name = newName);
    }

    /** Requires the serving member to have applied at least this revision. */
    default Watch minRevision(long newMinRevision) {
        return with(draft -> draft.minRevision = newMinRevision);
    }

    /** Returns the same watch for other keys. */
    default Watch over(KeyRange newKeys) {
        return with(draft -> draft.keys = newKeys);
    }

    private Watch with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return draft.done();
    }
}
