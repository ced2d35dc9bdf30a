package io.ratiskv.server.propose;

/**
 * Observes settled entries, for metrics. Called on the thread that settled the entry, usually the apply thread; must
 * not block.
 */
@FunctionalInterface
public interface WriteObserver {
    WriteObserver NONE = entry -> {};

    void settled(SettledEntry entry);
}
