package io.ratiskv.jepsen.checker;

/** The guarantees of queues that are checked. */
public enum QueuePredicate {
    KEPT("kept", "every sent message is acknowledged, dead-lettered, expired or still queued"),
    ONCE(
            "once",
            "an acknowledged message has exactly one effect, any other none, and only its newest delivery settles it"),
    TOGETHER("together", "the data, messages and settlement of a commit take effect together or not at all"),
    IN_ORDER(
            "in-order",
            "messages of a group take effect in the order of their ids, and only one is in flight at a time"),
    TIMELY("timely", "no message is delivered early, withdrawn without a reason, or left waiting indefinitely"),
    DEAD_EXACT("dead-exact", "a message is a dead letter, once, if it was declared dead or has failed too often"),
    FROM_NOWHERE("from-nowhere", "every delivered message was sent by a commit that was not reported as failed"),
    BOUNDED("bounded", "a queue never holds more messages than its limit");

    private final String checker;
    private final String promise;

    QueuePredicate(String checker, String promise) {
        this.checker = checker;
        this.promise = promise;
    }

    /** Its name in tables. */
    public String checker() {
        return checker;
    }

    /** Returns the guarantee as a sentence. */
    public String promise() {
        return promise;
    }
}
