package io.ratiskv.sync.internal.capture;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.settings.CaptureSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The columns that a capture's values have so far. A follower stops updating a column without a field, so a capture
 * of all columns must not lose one without an operator's decision. The list is a key in the store, so that it is restored
 * together with the values that it describes.
 *
 * <p>Read the list before the table's definition. Otherwise a column that another process has just added would seem to
 * be missing.
 */
final class CapturedColumns {
    private final KvClient db;
    private final CaptureSettings capture;
    private final List<String> names;
    private final long revision;

    private CapturedColumns(KvClient db, CaptureSettings capture, List<String> names, long revision) {
        this.db = db;
        this.capture = capture;
        this.names = names;
        this.revision = revision;
    }

    static CapturedColumns read(KvClient db, CaptureSettings capture) {
        Optional<KeyValue> stored = db.get(JobKeys.columnsKey(capture.name()));
        return new CapturedColumns(
                db,
                capture,
                stored.map(CapturedColumns::decode).orElse(List.of()),
                stored.map(KeyValue::modRevision).orElse(0L));
    }

    private static List<String> decode(KeyValue stored) {
        try {
            return Json.array(Json.parseObject(stored.value()).get("columns")).stream()
                    .map(Json::string)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new JobBlockedException(
                    "the key " + stored.keyText() + " is not the column list of a capture: " + e.getMessage()
                            + "; delete it to accept the table's current columns",
                    e);
        }
    }

    /** @throws JobBlockedException if the values would lose a field, unless the job lists its columns */
    void requireKept(CapturePlan plan) {
        List<String> lost = lost(plan);
        if (!lost.isEmpty() && capture.columns().isEmpty()) {
            throw new JobBlockedException("table " + plan.info().name() + " no longer has the captured "
                            + (lost.size() == 1 ? "column " : "columns ") + String.join(", ", lost)
                            + ", or the user has lost the privilege to read it, and followers would stop updating it; undo"
                            + " the change, or prepare the followers' tables and accept it: run 'kvctl sync resume FILE "
                            + capture.name() + " --send', or list the job's columns")
                    .offering(Remedy.SEND);
        }
    }

    List<String> lost(CapturePlan plan) {
        List<String> current = namesOf(plan);
        return names.stream().filter(name -> !current.contains(name)).toList();
    }

    boolean matches(CapturePlan plan) {
        return names.equals(namesOf(plan));
    }

    /** Stores the plan's columns. Returns false if another process has changed the list since it was read. */
    boolean replace(CapturePlan plan) {
        List<String> current = namesOf(plan);
        String key = JobKeys.columnsKey(capture.name());
        return matches(plan)
                || StoreCalls.commit(
                                db,
                                Txn.when(Compare.modRevision(key).equalTo(revision))
                                        .then(Put.of(Bytes.of(key), Json.write(Map.of("columns", current)))))
                        .succeeded();
    }

    private static List<String> namesOf(CapturePlan plan) {
        return plan.source().values().columns().stream().map(Column::name).toList();
    }
}
