package io.ratiskv.jepsen.workload;

import io.ratiskv.client.Committed;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.jepsen.checker.Isolation;
import io.ratiskv.jepsen.checker.TransactionCycles;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.EdnForm;
import io.ratiskv.jepsen.history.EdnForms;
import io.ratiskv.jepsen.history.EdnWriter;
import io.ratiskv.jepsen.history.Mop;
import io.ratiskv.jepsen.history.RegistersAsLists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs transactions that read and write several registers, half of them as single store commands and half as optimistic
 * transactions. The order of a register's values is derived from the revisions in the responses; if those are wrong,
 * the transactions contradict each other.
 */
final class WriteReadWorkload extends RecordedWorkload<List<Mop>, List<Mop>> {
    private static final int KEYS = 3;

    private final KeyPool keys;
    private final AtomicLong nextValue = new AtomicLong();
    private final Map<String, ConcurrentSkipListMap<Long, Long>> valuesByRevision = new ConcurrentHashMap<>();

    WriteReadWorkload(String name, WorkloadSetup setup) {
        super(name, setup);
        keys = new KeyPool(setup.prefix(), KEYS, KeyPool.CALLS_PER_KEY_MAX);
    }

    @Override
    void step(Session session) {
        // Each key once, as the store wants it of writes; what one transaction does to a key twice is for `append`.
        Map<String, Mop> byKey = new TreeMap<>();
        for (int i = 1 + session.random().nextInt(KEYS); i > 0; i--) {
            String key = keys.pick(session.random());
            byKey.put(
                    key,
                    session.random().nextBoolean()
                            ? new Mop.Write(key, nextValue.incrementAndGet())
                            : new Mop.Read(key, null));
        }
        List<Mop> steps = List.copyOf(byKey.values());
        Ended<List<Mop>> ended = session.random().nextBoolean()
                ? session.call("txn", steps, () -> command(session.client(), steps))
                : session.call("transact", steps, () -> optimistic(session.client(), steps));
        if (ended.unknown()) {
            steps.forEach(step -> keys.unknown(step.key()));
        }
    }

    private List<Mop> command(KvClient client, List<Mop> steps) {
        Op[] operations = steps.stream()
                .map(step -> step instanceof Mop.Write write
                        ? Put.of(write.key(), Long.toString(write.value()))
                        : Range.key(step.key()))
                .toArray(Op[]::new);
        TxnResult result = client.txn(Txn.of(operations));
        List<Mop> done = new ArrayList<>();
        for (int i = 0; i < operations.length; i++) {
            Mop step = steps.get(i);
            done.add(step instanceof Mop.Write ? step : read(step.key(), result.get(i)));
        }
        written(steps, result.revision());
        return done;
    }

    private List<Mop> optimistic(KvClient client, List<Mop> steps) {
        Committed<List<Mop>> committed = client.transactReporting(tx -> {
            List<CompletableFuture<Mop>> started =
                    steps.stream().map(step -> start(tx, step)).toList();
            return started.stream().map(CompletableFuture::join).toList();
        });
        written(steps, committed.revision());
        return committed.value();
    }

    private CompletableFuture<Mop> start(Transaction tx, Mop step) {
        if (step instanceof Mop.Write write) {
            tx.put(write.key(), Long.toString(write.value()));
            return CompletableFuture.completedFuture(write);
        }
        return tx.getAsync(step.key()).thenApply(found -> read(step.key(), found));
    }

    private Mop.Read read(String key, Optional<KeyValue> found) {
        Long value = found.map(kv -> Long.valueOf(kv.valueText())).orElse(null);
        if (value != null) {
            note(key, found.get().modRevision(), value);
        }
        return new Mop.Read(key, value);
    }

    private void written(List<Mop> steps, long revision) {
        for (Mop step : steps) {
            if (step instanceof Mop.Write write) {
                note(write.key(), revision, write.value());
            }
        }
    }

    private void note(String key, long revision, long value) {
        valuesByRevision
                .computeIfAbsent(key, k -> new ConcurrentSkipListMap<>())
                .putIfAbsent(revision, value);
    }

    @Override
    void readFinally(Session session) {
        for (String key : keys.all()) {
            List<Mop> steps = List.of(new Mop.Read(key, null));
            session.call("txn", steps, () -> command(session.client(), steps));
        }
    }

    @Override
    EdnForm<List<Mop>, List<Mop>> form() {
        Map<String, Map<Long, Long>> revisions = new TreeMap<>();
        valuesByRevision.forEach((key, values) -> {
            Map<Long, Long> ofKey = new HashMap<>();
            values.forEach((revision, value) -> ofKey.putIfAbsent(value, revision));
            revisions.put(key, ofKey);
        });
        return EdnForms.rwRegister(
                (key, value) -> revisions.getOrDefault(key, Map.of()).getOrDefault(value, 0L));
    }

    /** Also writes the history as lists, which is the only way to give external checkers the order of the values. */
    @Override
    void write(List<Call<List<Mop>, List<Mop>>> calls) {
        super.write(calls);
        EdnWriter.write(
                RegistersAsLists.of(calls, versions()),
                EdnForms.listAppend(),
                setup.directory().resolve("history-as-lists.edn"));
    }

    private Map<String, List<Long>> versions() {
        Map<String, List<Long>> versions = new TreeMap<>();
        valuesByRevision.forEach((key, values) ->
                versions.put(key, values.values().stream().distinct().toList()));
        return versions;
    }

    @Override
    List<Verdict> verdicts(List<Call<List<Mop>, List<Mop>>> calls) {
        return List.of(TransactionCycles.check(calls, Isolation.STRICT_SERIALIZABLE, versions()));
    }
}
