package io.ratiskv.jepsen.money;

import java.util.Set;

/** A mechanism that is disabled in the services to verify that the checkers detect its absence. */
public enum Sabotage {
    NONE(""),
    VOTES_IGNORED(
            "the root commits without the branches that other services have voted for", "conserved", "never-both"),
    INBOX_APART("a step's inbox row and its effect are written in separate transactions", "conserved", "reports-true"),
    BEGUN_NOT_UNDONE("a step that may have started is not compensated, because it never responded", "conserved"),
    ERRORS_BELIEVED(
            "a branch whose commit ended with an error counts as not committed, whatever the database says",
            "reports-true"),
    FENCE_IGNORED("a process may decide although its lease has expired", "conserved", "never-both");

    private static final String PROPERTY = "money.sabotage";

    private final String breaks;

    @SuppressWarnings("ImmutableEnumChecker") // Created by Set.of, and so immutable.
    private final Set<String> noticedBy;

    Sabotage(String breaks, String... noticedBy) {
        this.breaks = breaks;
        this.noticedBy = Set.of(noticedBy);
    }

    /** Describes the defect. */
    public String breaks() {
        return breaks;
    }

    /**
     * Returns the checkers of which one must report a violation. A violation from another checker has another cause.
     */
    public Set<String> noticedBy() {
        return noticedBy;
    }

    /** Returns whether this mechanism is disabled in this process. */
    boolean here() {
        return System.getProperty(PROPERTY, "").equals(name());
    }

    String jvmFlag() {
        return "-D" + PROPERTY + "=" + name();
    }
}
