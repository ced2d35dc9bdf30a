package io.ratiskv.sync.internal.capture;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.util.Map;
import java.util.Optional;

/**
 * What a capture last saw of its table. It is a key in the store, so that a restore of the database leaves it alone.
 * It is not part of the bookmark's definition, because a change of that stored formula would cause a repair.
 *
 * @param created see {@link io.ratiskv.sync.internal.sql.Incarnation#created}
 * @param layout see {@link CapturePlan#layout}
 */
record SeenTable(String created, String layout) {
    static SeenTable of(CapturePlan plan) {
        return new SeenTable(plan.incarnation().created(), plan.layout());
    }

    static Optional<SeenTable> read(KvClient db, String job) {
        return db.get(JobKeys.tablesKey(job))
                // The key of an outbox is empty.
                .filter(stored -> !stored.value().isEmpty())
                .map(SeenTable::decode);
    }

    private static SeenTable decode(KeyValue stored) {
        try {
            Map<String, Object> fields = Json.parseObject(stored.value());
            return new SeenTable(Json.string(fields.get("created")), Json.string(fields.get("layout")));
        } catch (IllegalArgumentException e) {
            throw new JobBlockedException(
                    "the key " + stored.keyText() + " does not describe a captured table: " + e.getMessage()
                            + "; delete it",
                    e);
        }
    }

    void write(KvClient db, String job) {
        Bytes value = Json.write(Map.of("created", created, "layout", layout));
        StoreCalls.commit(db, Txn.of(Put.of(Bytes.of(JobKeys.tablesKey(job)), value)));
    }
}
