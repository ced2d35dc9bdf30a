package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.checker.Violation;
import io.ratiskv.jepsen.history.Call;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs the logic of {@link LedgerWorkload} as a workload of a run: it writes unique keys, and at the end checks each
 * against the outcome that the client reported.
 */
final class Ledger extends RecordedWorkload<String, Long> {
    private final WriteOutcomes promises;
    private final AtomicLong nextKey = new AtomicLong();
    private @Nullable List<String> problems;

    Ledger(String name, WorkloadSetup setup) {
        super(name, setup);
        promises = new WriteOutcomes(setup.prefix());
    }

    @Override
    void step(Session session) {
        String key = String.format("%s%08d", setup.prefix(), nextKey.incrementAndGet());
        KvClient client = session.client();
        Ended<Long> ended = session.call(
                "put", key, () -> client.put(key, WriteOutcomes.valueOf(key)).revision());
        if (ended.output() != null) {
            promises.acknowledged(key, ended.output());
        } else if (ended.failure() != null) {
            promises.failed(key, client, ended.failure());
        }
    }

    @Override
    void readFinally(Session session) {
        problems = promises.verify(session.client());
    }

    @Override
    List<Verdict> verdicts(List<Call<String, Long>> calls) {
        if (problems == null) {
            return List.of(Verdict.unknown("promises", calls.size(), "could not be read back"));
        }
        List<Violation> violations = problems.stream()
                .map(problem -> new Violation(problem, List.of()))
                .toList();
        return List.of(Verdict.of("promises", calls.size(), promises.summary(), violations));
    }
}
