package io.ratiskv.server.apply;

import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.storage.StoreProbe;
import java.nio.file.Path;

/** Reads the applied position of a store without loading or changing the store. */
public final class StoredPosition {
    private StoredPosition() {}

    /**
     * Returns {@link LogPosition#BEFORE_FIRST} for an empty store, and for one of an unknown format.
     *
     * @throws io.ratiskv.server.storage.StoreException if the store cannot be read
     */
    public static LogPosition of(Path store) {
        byte[] row = StoreProbe.read(store, LogFormat.VERSION, Applied.ROW);
        return row == null ? LogPosition.BEFORE_FIRST : Applied.decode(row).position();
    }
}
