package io.ratiskv.client;

import java.util.List;
import java.util.Optional;

/**
 * Receives the changes of a {@linkplain TypedKv#watch typed view}, by the rules of a {@link WatchListener}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface TypedWatchListener<K, V> {
    /**
     * The new state of a key.
     *
     * @param value empty if the key was deleted
     * @param previous see {@link Event#previous}
     */
    record Change<K, V>(K key, Optional<V> value, Optional<V> previous) {}

    /**
     * Receives the next item.
     *
     * @param changes the item's events, or the entries and then the removed keys of a snapshot or reset; empty for
     *     progress
     * @param item the item before decoding, which has the revision and shows whether it replaces all earlier state
     */
    void told(List<Change<K, V>> changes, WatchItem item);

    /** See {@link WatchListener#suspended}. */
    default void suspended(KvException reason) {}

    /** See {@link WatchListener#resumed}. */
    default void resumed() {}

    /** See {@link WatchListener#ended}. An exception of a codec also ends the watch. */
    void ended(Optional<Throwable> reason);
}
