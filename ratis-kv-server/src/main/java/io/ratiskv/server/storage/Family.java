package io.ratiskv.server.storage;

/** The column families. Their names are stored on disk; the package documentation describes their content. */
public enum Family {
    /** RocksDB wants a family of this name, so the smallest gets it. */
    META(0, "default"),
    LATEST(1, "latest"),
    VERSIONS(2, "versions"),
    CHANGES(3, "changes"),
    SESSIONS(4, "sessions"),
    LEASES(5, "leases");

    private final int position;
    private final String diskName;

    Family(int position, String diskName) {
        this.position = position;
        this.diskName = diskName;
    }

    /** Whether a row is never overwritten, so that a reader that finds one need not check for a newer buffered one. */
    boolean isWrittenOnce() {
        return this == CHANGES;
    }

    /** Its index among the column families. */
    int position() {
        return position;
    }

    String diskName() {
        return diskName;
    }
}
