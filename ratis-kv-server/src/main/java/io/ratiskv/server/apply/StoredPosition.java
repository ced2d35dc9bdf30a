package io.ratiskv.server.apply;

import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.storage.StoreProbe;
import java.nio.file.Path;

/**
 * How much of the log a store contains.
 *
 * @param applied the last entry whose commands are all applied
 * @param withinNext whether some commands of the next entry are applied too
 */
public record StoredPosition(LogPosition applied, boolean withinNext) {
    /** Of an empty store. */
    public static final StoredPosition NONE = of(Applied.NOTHING);

    /**
     * Reads the position without loading or changing the store. Returns {@link #NONE} for a store of an unknown format.
     *
     * @throws io.ratiskv.server.storage.StoreException if the store cannot be read
     */
    public static StoredPosition of(Path store) {
        byte[] row = StoreProbe.read(store, LogFormat.VERSION, Applied.ROW);
        return row == null ? NONE : of(Applied.decode(row));
    }

    static StoredPosition of(Applied row) {
        return new StoredPosition(row.position(), row.commandsBeyond() > 0);
    }

    /** The index of the last entry of which any command is applied. */
    public long lastBegun() {
        return applied.index() + (withinNext ? 1 : 0);
    }
}
