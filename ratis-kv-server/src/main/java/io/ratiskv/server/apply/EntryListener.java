package io.ratiskv.server.apply;

import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.mvcc.KeyChange;
import java.util.List;
import java.util.Set;

/** Receives the changes of every entry once readers can see them. Called on the apply thread; must not block. */
@FunctionalInterface
public interface EntryListener {
    /** Ignores all changes. */
    EntryListener NONE = (now, changes) -> {};

    /**
     * An entry, or a part of a very large one, is in the store.
     *
     * @param now the state with it
     * @param changes every event that it brought, ascending by revision, all of a revision together; keys that expired
     *     included. May be empty
     */
    void written(StateSummary now, List<KeyChange> changes);

    /**
     * Reports that permissions change at this point. Called after {@link #written} with the entry's changes up to this
     * point.
     */
    default void accessChanged(@SuppressWarnings("unused") Permissions now) {} // not every listener serves users

    /** These consumers have got or lost messages. After {@link #written}. */
    default void delivered(@SuppressWarnings("unused") Set<Long> consumers) {} // not all listen to queues

    /** These queues have messages that no consumer has taken. After {@link #written}. */
    default void deliverable(@SuppressWarnings("unused") Set<String> queues) {} // not all listen to queues
}
