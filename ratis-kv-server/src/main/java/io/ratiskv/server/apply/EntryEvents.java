package io.ratiskv.server.apply;

import io.ratiskv.server.mvcc.ChangeListener;
import io.ratiskv.server.mvcc.KeyChange;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the key changes of one entry's commands. Each is added to the hash immediately, and kept until it is
 * written.
 */
final class EntryEvents implements ChangeListener {
    private final RollingHash hash;
    private final ByteCounters byteCounters;
    private final ExpiringKeys expiringKeys;
    private final HeldTokens heldTokens;
    private List<KeyChange> notWritten = new ArrayList<>();

    EntryEvents(RollingHash hash, Tables tables) {
        this.byteCounters = tables.byteCounters();
        this.expiringKeys = tables.expiringKeys();
        this.heldTokens = tables.heldTokens();
        this.hash = hash;
    }

    RollingHash hash() {
        return hash;
    }

    @Override
    public void changed(KeyChange change) {
        hash.add(change.key());
        hash.add(change.after().row());
        byteCounters.follow(change);
        expiringKeys.follow(change);
        heldTokens.follow(change);
        notWritten.add(change);
    }

    /** What was not taken before. */
    List<KeyChange> take() {
        List<KeyChange> taken = notWritten;
        notWritten = new ArrayList<>();
        return taken;
    }
}
