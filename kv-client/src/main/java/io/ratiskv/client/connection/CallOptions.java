package io.ratiskv.client.connection;

import io.ratiskv.client.ClientObserver;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Fence;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The options that a view has for each of its calls.
 *
 * @param fences go with every write
 * @param mayWait when too many calls are open: the calling thread waits for its turn, instead of being refused
 * @param traceParent asked on the thread that makes the call
 * @param observer null: none
 */
public record CallOptions(
        Duration deadline,
        Consistency consistency,
        long minRevision,
        boolean mayWait,
        List<Fence> fences,
        Supplier<@Nullable String> traceParent,
        @Nullable ClientObserver observer) {
    /** A busy member has answered a write by then. */
    private static final long RETRY_MARGIN_MAX_NANOS = Duration.ofMillis(100).toNanos();

    /** Of calls that nobody observes. */
    public CallOptions(
            Duration deadline,
            Consistency consistency,
            long minRevision,
            boolean mayWait,
            List<Fence> fences,
            Supplier<@Nullable String> traceParent) {
        this(deadline, consistency, minRevision, mayWait, fences, traceParent, null);
    }

    /**
     * The end of the deadline, in which a refused write is not retried: the answer might come too late, and "not
     * applied" would become "unknown". A tenth at most, so that calls with short deadlines are retried as well.
     */
    public long retryMarginNanos() {
        return Math.min(RETRY_MARGIN_MAX_NANOS, deadline.toNanos() / 10);
    }

    public CallOptions withDeadline(Duration newDeadline) {
        return new CallOptions(newDeadline, consistency, minRevision, mayWait, fences, traceParent, observer);
    }

    public CallOptions withConsistency(Consistency newConsistency) {
        return new CallOptions(deadline, newConsistency, minRevision, mayWait, fences, traceParent, observer);
    }

    public CallOptions withMinRevision(long newMinRevision) {
        return new CallOptions(deadline, consistency, newMinRevision, mayWait, fences, traceParent, observer);
    }

    public CallOptions waiting(boolean newMayWait) {
        return new CallOptions(deadline, consistency, minRevision, newMayWait, fences, traceParent, observer);
    }

    public CallOptions withFences(List<Fence> newFences) {
        return new CallOptions(deadline, consistency, minRevision, mayWait, newFences, traceParent, observer);
    }

    /** With the trace of the calling thread, for calls that are made on its behalf on others. */
    public CallOptions inCallersTrace() {
        String callers = traceParent.get();
        return new CallOptions(deadline, consistency, minRevision, mayWait, fences, () -> callers, observer);
    }
}
