package io.ratiskv.jepsen.checker;

/** The guarantees of watches that are checked. */
public enum WatchPredicate {
    ORDERED("ordered", "items arrive in revision order, and the events of a revision in the order of their changes"),
    UNIQUE("unique", "no event is delivered twice"),
    ATOMIC("atomic", "all events of a revision arrive together"),
    RELIABLE("reliable", "no event is missing, delivered state is complete, and the watch reaches the last revision"),
    RESUMABLE("resumable", "a watcher that resumes misses nothing and receives no duplicate"),
    BOOKMARKABLE("bookmarkable", "a watcher at a revision has received everything up to it"),
    FILTERED("filtered", "only requested events are delivered"),
    PREVIOUS("previous", "the previous value is the key's state immediately before the event"),
    FROM_NOWHERE("from-nowhere", "every delivered event comes from a write that was not reported as failed");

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
