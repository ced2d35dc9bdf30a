package io.ratiskv.server.access;

/**
 * The rule that keeps one user from exhausting a shared limit: the last tenth is reserved for users who hold at most
 * half. Replicated code uses it too, so other fractions need a new log format.
 */
public final class Reserve {
    private static final int RESERVED_PART = 10;

    private Reserve() {}

    /** Whether this total of all users reaches into the reserve. */
    public static boolean isReached(long limit, long total) {
        return total > limit - limit / RESERVED_PART;
    }

    /** Whether a user who holds this much may not use the reserve. */
    public static boolean excludes(long limit, long own) {
        return own > limit / 2;
    }

    /** The reason for a refusal, for example for 1,000 "protected ranges of the cluster". */
    public static String reason(long limit, String what) {
        return "this user would hold more than half of the " + limit + " " + what
                + ", and the last tenth is reserved for other users";
    }
}
