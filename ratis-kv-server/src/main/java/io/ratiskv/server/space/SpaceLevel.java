package io.ratiskv.server.space;

/** How short of space a member is; each level includes the ones before it. */
public enum SpaceLevel {
    ROOMY,
    /** Space is reclaimed preemptively; nothing is refused. */
    PRESSED,
    /** Writes that grow the data are refused. */
    FULL,
    /**
     * Only the disk reserve is left. The cluster refuses all growth because of this member, and deletes are throttled.
     */
    CRITICAL;

    public boolean isAtLeast(SpaceLevel other) {
        return compareTo(other) >= 0;
    }

    SpaceLevel or(SpaceLevel other) {
        return isAtLeast(other) ? this : other;
    }

    SpaceLevel and(SpaceLevel other) {
        return isAtLeast(other) ? other : this;
    }
}
