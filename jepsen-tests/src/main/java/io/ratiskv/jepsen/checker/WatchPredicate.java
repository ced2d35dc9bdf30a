package io.ratiskv.jepsen.checker;

/** The guarantees of watches that are checked. */
public enum WatchPredicate {
    ORDERED(
            "ordered",
            "items come in the order of revisions, events of one revision in the order in which they were made"),
    UNIQUE("unique", "no event is delivered twice"),
    ATOMIC("atomic", "all events of one revision come together"),
    RELIABLE("reliable", "no event is missing, delivered state is complete, and the watch comes up to the end"),
    RESUMABLE("resumable", "a watcher that resumes misses nothing and receives nothing again"),
    BOOKMARKABLE("bookmarkable", "a watcher at a revision knows everything up to it"),
    FILTERED("filtered", "nothing is delivered that was not asked for"),
    PREVIOUS("previous", "the previous value is what the key was just before"),
    FROM_NOWHERE("from-nowhere", "what is delivered was written, by a write that did not claim to have failed");

    private final String checker;
    private final String promise;

    WatchPredicate(String checker, String promise) {
        this.checker = checker;
        this.promise = promise;
    }

    /** Its name in tables. */
    public String checker() {
        return checker;
    }

    /** A sentence. */
    public String promise() {
        return promise;
    }
}
