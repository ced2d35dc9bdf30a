package io.ratiskv.jepsen.checker;

/** The guarantees of queues that are checked. */
public enum QueuePredicate {
    KEPT("kept", "a message that was sent is done, dead, expired or still there"),
    ONCE("once", "a done message has exactly one effect, any other none, and only the newest delivery settles it"),
    TOGETHER("together", "data, messages and settlement of one commit are all there, or none of them"),
    IN_ORDER("in-order", "messages of a group take effect in the order of their ids, and one of them is out at a time"),
    TIMELY("timely", "nothing is delivered before its time or taken back without a reason, and nothing waits for ever"),
    DEAD_EXACT("dead-exact", "a message is a dead letter, once, if it was declared dead or has failed too often"),
    FROM_NOWHERE("from-nowhere", "what is delivered was sent, by a commit that did not claim to have failed"),
    BOUNDED("bounded", "a queue never holds more messages than it may");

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

    /** A sentence. */
    public String promise() {
        return promise;
    }
}
