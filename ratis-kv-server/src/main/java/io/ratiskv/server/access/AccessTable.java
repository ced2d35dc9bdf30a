package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import java.util.function.Consumer;

/**
 * Holds the current permissions. It is replicated, and all its limits are the same on every member. The permissions are
 * kept in memory, and written to the store with the entry that changes them.
 *
 * <p>Thread: the writer; {@link #permissions} on any.
 */
public final class AccessTable {
    private final AccessRows rows = new AccessRows();
    private final TokenTable tokens;
    private volatile Permissions permissions;

    private AccessTable(Permissions permissions, TokenTable tokens) {
        this.tokens = tokens;
        this.permissions = permissions;
    }

    public static AccessTable load(RocksStore store) {
        return new AccessTable(AccessRows.load(store), TokenTable.load(store));
    }

    public TokenTable tokens() {
        return tokens;
    }

    /** The permissions after the last change. They are at least as new as anything that readers find in the store. */
    public Permissions permissions() {
        return permissions;
    }

    /**
     * Changes users, roles or mode.
     *
     * @param request valid by itself
     * @param loginSecret random; used if there is none yet
     * @param effects gets all that is different afterwards
     * @return the number of the change
     * @throws AccessRefusedException if it cannot be so; then nothing has changed
     */
    public long change(AccessRequest request, ByteString loginSecret, Consumer<byte[]> effects) {
        Permissions before = permissions;
        Permissions after = AccessChange.make(before, request, loginSecret);
        rows.changed(before, after, effects);
        tokens.usersChanged(before, after, effects);
        permissions = after;
        return after.revision();
    }

    /** Puts everything that changed since the last call into the batch. */
    public void save(StoreBatch batch) {
        rows.save(batch);
        tokens.save(batch);
    }

    /**
     * Adds the removal of all users and roles to the batch, as if access had never been configured. User ids continue
     * to increase, because leases may still refer to one, and certificates stay revoked.
     */
    public void reset(StoreBatch batch) {
        AccessRows.reset(permissions, batch);
    }
}
