package io.ratiskv.jepsen.workload;

import io.ratiskv.client.Consistency;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.jepsen.checker.BoundedStaleness;
import io.ratiskv.jepsen.checker.MonotonicSession;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.RevisionRequest;
import io.ratiskv.jepsen.history.RevisionResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys and reads them from any member without linearizability. It implements two workloads:
 *
 * <ul>
 *   <li>{@code session}: local reads that are at least as new as everything the session has seen.
 *   <li>{@code staleness}: reads with a bounded age.
 * </ul>
 */
final class RevisionWorkload extends RecordedWorkload<RevisionRequest, RevisionResponse> {
    private static final int KEYS = 4;
    private static final long[] MAX_AGE_MILLIS = {20, 100, 500, 2_000};

    private final boolean bounded;
    private final Function<List<Call<RevisionRequest, RevisionResponse>>, Verdict> checker;
    private final long[] newestSeen;

    private RevisionWorkload(
            String name,
            WorkloadSetup setup,
            boolean bounded,
            Function<List<Call<RevisionRequest, RevisionResponse>>, Verdict> checker) {
        super(name, setup);
        this.bounded = bounded;
        this.checker = checker;
        this.newestSeen = new long[setup.threads()];
    }

    /** Monotonic sessions over local reads. */
    static RevisionWorkload session(String name, WorkloadSetup setup) {
        return new RevisionWorkload(name, setup, false, MonotonicSession::verdict);
    }

    /** Reads with a bound on their age. Members and we share a machine, so their clocks agree with ours: no slack. */
    static RevisionWorkload staleness(String name, WorkloadSetup setup) {
        return new RevisionWorkload(name, setup, true, calls -> BoundedStaleness.verdict(calls, Duration.ZERO));
    }

    @Override
    void step(Session session) {
        String key = setup.prefix() + session.random().nextInt(KEYS);
        if (session.random().nextInt(4) == 0) {
            write(session, key);
        } else if (session.random().nextInt(6) == 0) {
            read(session, key, 0, Duration.ZERO);
        } else if (bounded) {
            read(
                    session,
                    key,
                    0,
                    Duration.ofMillis(MAX_AGE_MILLIS[session.random().nextInt(MAX_AGE_MILLIS.length)]));
        } else {
            read(session, key, newestSeen[session.number()], null);
        }
    }

    private void write(Session session, String key) {
        seen(
                session,
                session.call(
                        "write",
                        new RevisionRequest.Write(key),
                        () -> RevisionResponse.written(
                                session.client().put(key, "").revision())));
    }

    /** As {@link RevisionRequest.Read}: zero is linearizable, null is local. */
    private void read(Session session, String key, long minRevision, @Nullable Duration maxAge) {
        Consistency consistency = maxAge == null
                ? Consistency.LOCAL
                : maxAge.isZero() ? Consistency.LINEARIZABLE : Consistency.bounded(maxAge);
        String function = maxAge == null ? "read-local" : maxAge.isZero() ? "read" : "read-bounded";
        KvClient client = session.anyPinned();
        seen(session, session.call(function, new RevisionRequest.Read(key, minRevision, maxAge), () -> {
            RangeResult found =
                    client.range(Range.key(key).consistency(consistency).minRevision(minRevision));
            long written = found.entries().stream()
                    .mapToLong(KeyValue::modRevision)
                    .findFirst()
                    .orElse(0);
            return new RevisionResponse(found.revision(), written);
        }));
    }

    private void seen(Session session, Ended<RevisionResponse> ended) {
        RevisionResponse answer = ended.output();
        if (answer != null) {
            newestSeen[session.number()] = Math.max(newestSeen[session.number()], answer.revision());
        }
    }

    @Override
    void readFinally(Session session) {
        long newest = Arrays.stream(newestSeen).max().orElse(0);
        for (int i = 0; i < KEYS; i++) {
            read(session, setup.prefix() + i, newest, Duration.ZERO);
        }
    }

    @Override
    List<Verdict> verdicts(List<Call<RevisionRequest, RevisionResponse>> calls) {
        return List.of(checker.apply(calls));
    }
}
