package io.ratiskv.server.mvcc;

/** A key that an optimistic commit has read and that has changed since. */
public final class Conflict {
    private final byte[] key;
    private final long revision;

    Conflict(byte[] key, long revision) {
        this.key = key;
        this.revision = revision;
    }

    public byte[] key() {
        return key;
    }

    /** When the key was changed last. */
    public long revision() {
        return revision;
    }
}
