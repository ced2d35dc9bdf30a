package io.ratiskv.server.consensus;

import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a member by its name, which operators use, and its incarnation. A member generates a new incarnation
 * whenever it starts on an empty disk, so that the votes and acknowledgements which it has forgotten are not attributed
 * to it.
 *
 * <p>Together they form the Raft id, {@code name~incarnation}.
 *
 * @param incarnation empty if the member's disk predates incarnations; its id is then its name
 */
public record MemberId(String name, String incarnation) {
    // The separator, which no name contains.
    private static final char MARK = '~';
    private static final int INCARNATION_BYTES = 6;

    /** Returns an id with a new, unique incarnation. */
    public static MemberId drawn(String name) {
        byte[] bytes = new byte[INCARNATION_BYTES];
        new SecureRandom().nextBytes(bytes);
        return new MemberId(name, HexFormat.of().formatHex(bytes));
    }

    /** Parses a Raft id. */
    public static MemberId parse(String raftId) {
        int mark = raftId.indexOf(MARK);
        return mark < 0
                ? new MemberId(raftId, "")
                : new MemberId(raftId.substring(0, mark), raftId.substring(mark + 1));
    }

    /** Returns the member name in a Raft id, or null if the id is null. */
    public static @Nullable String nameOf(@Nullable String raftId) {
        return raftId == null ? null : parse(raftId).name();
    }

    public String raftId() {
        return incarnation.isEmpty() ? name : name + MARK + incarnation;
    }

    @Override
    public String toString() {
        return raftId();
    }
}
