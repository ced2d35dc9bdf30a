package io.ratiskv.jepsen.workload;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.jepsen.checker.PastReads;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.RevisionRequest;
import io.ratiskv.jepsen.history.RevisionResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Overwrites a few keys repeatedly, compacts occasionally, and reads at past revisions that should still be readable,
 * especially at the compaction revision.
 */
final class PastWorkload extends RecordedWorkload<RevisionRequest, RevisionResponse> {
    private static final int KEYS = 4;

    /** Revisions that a compaction leaves, about. */
    private static final int KEPT = 30;

    private static final Duration COMPACT_EVERY = Duration.ofMillis(500);

    private final AtomicLong newest = new AtomicLong();
    private final Compactions compactions = new Compactions(COMPACT_EVERY, KEPT);

    PastWorkload(String name, WorkloadSetup setup) {
        super(name, setup);
    }

    @Override
    void step(Session session) {
        compactions.compactIfDue(session, newest.get());
        String key = setup.prefix() + session.random().nextInt(KEYS);
        if (session.random().nextInt(3) == 0 || newest.get() == 0) {
            write(session, key);
        } else {
            long oldest = Math.max(1, compactions.oldest());
            long span = Math.max(1, newest.get() - oldest);
            boolean atTheEdge = session.random().nextInt(4) > 0;
            read(
                    session,
                    key,
                    atTheEdge ? oldest : oldest + (long) (session.random().nextDouble() * span));
        }
    }

    private void write(Session session, String key) {
        session.call("write", new RevisionRequest.Write(key), () -> {
            long revision = session.client().put(key, "").revision();
            newest.accumulateAndGet(revision, Math::max);
            return RevisionResponse.written(revision);
        });
    }

    private void read(Session session, String key, long revision) {
        var client = session.anyPinned();
        session.call("read-past", new RevisionRequest.Read(key, revision, null), () -> {
            try {
                RangeResult found = client.range(Range.key(key).atRevision(revision));
                long written = found.entries().stream()
                        .mapToLong(KeyValue::modRevision)
                        .findFirst()
                        .orElse(0);
                return new RevisionResponse(found.revision(), written);
            } catch (CompactedException e) {
                // Another thread compacted first. Reads of compacted revisions are rejected.
                return null;
            }
        });
    }

    @Override
    void readFinally(Session session) {
        for (int i = 0; i < KEYS; i++) {
            String key = setup.prefix() + i;
            // Others have written and compacted since: what is newest for us may be gone.
            read(session, key, session.client().range(Range.key(key)).revision());
        }
    }

    @Override
    List<Verdict> verdicts(List<Call<RevisionRequest, RevisionResponse>> calls) {
        return List.of(PastReads.verdict(calls));
    }
}
