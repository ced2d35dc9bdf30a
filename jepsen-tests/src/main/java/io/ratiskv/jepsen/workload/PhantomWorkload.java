package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.checker.PhantomCheck;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.PhantomRequest;
import io.ratiskv.jepsen.history.PhantomResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs transactions that count the keys in a range and insert one if there is room. A concurrent insert must not go
 * unnoticed.
 */
final class PhantomWorkload extends RecordedWorkload<PhantomRequest, PhantomResponse> {
    private static final int PLACES = 8;

    private final AtomicInteger current = new AtomicInteger();
    private final AtomicLong nextKey = new AtomicLong();

    PhantomWorkload(String name, WorkloadSetup setup) {
        super(name, setup);
    }

    @Override
    void step(Session session) {
        int now = current.get();
        // Now and then the one before, which is full: it must stay so.
        int number = now > 0 && session.random().nextInt(8) == 0 ? now - 1 : now;
        String range = setup.prefix() + number + "/";
        Ended<PhantomResponse> ended = session.random().nextInt(4) == 0 ? count(session, range) : claim(session, range);
        PhantomResponse answer = ended.output();
        if (answer != null && answer.found().size() >= PLACES) {
            current.compareAndSet(number, number + 1);
        }
    }

    private Ended<PhantomResponse> claim(Session session, String range) {
        String key = String.format("%s%08d", range, nextKey.incrementAndGet());
        return session.call(
                "claim",
                new PhantomRequest.Claim(range, key),
                () -> session.client().transact(tx -> {
                    List<String> found = keys(tx.rangeAsync(Range.prefix(range).withKeysOnly())
                            .join()
                            .entries());
                    boolean hasSpace = found.size() < PLACES;
                    if (hasSpace) {
                        tx.put(key, "");
                    }
                    return new PhantomResponse(found, hasSpace);
                }));
    }

    private Ended<PhantomResponse> count(Session session, String range) {
        KvClient client = session.random().nextBoolean() ? session.anyPinned() : session.client();
        return session.call(
                "count",
                new PhantomRequest.Count(range),
                () -> new PhantomResponse(
                        keys(client.range(Range.prefix(range).withKeysOnly()).entries()), false));
    }

    private static List<String> keys(List<KeyValue> entries) {
        return entries.stream().map(KeyValue::keyText).toList();
    }

    @Override
    void readFinally(Session session) {
        for (int i = 0; i <= current.get(); i++) {
            count(session, setup.prefix() + i + "/");
        }
    }

    @Override
    List<Verdict> verdicts(List<Call<PhantomRequest, PhantomResponse>> calls) {
        return List.of(PhantomCheck.verdict(calls, PLACES));
    }
}
