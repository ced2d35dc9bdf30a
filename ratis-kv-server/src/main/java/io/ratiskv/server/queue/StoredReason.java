package io.ratiskv.server.queue;

import io.ratiskv.server.storage.RocksStore;

/** Reads why a message failed last. The reason is in the message's row only, so that it takes no heap. Thread: any. */
public final class StoredReason {
    private StoredReason() {}

    /**
     * Empty if the message has no reason or no longer exists. Reads the current row, which may be newer than
     * {@code message}.
     */
    public static String read(RocksStore store, MessageInfo message) {
        return message.hasReason() ? QueueRows.storedReason(store, message.id()) : "";
    }
}
