package io.ratiskv.sync;

import io.ratiskv.sync.sql.Json;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The part of an outbox's {@link Receipt} that tells which rows a logical restore may have brought back; see
 * {@link RestoredRows}.
 *
 * @param timeline changes when the database fails over, or its bookmark is found to have gone back
 * @param table changes when the outbox table is replaced; empty in the receipts of release 0.3
 * @param untilMicros rows created up to this time may have been relayed before the latest such change; 0 for none
 * @param clearedId rows up to this id are not in doubt merely because the receipts of their time are gone
 */
record RestoreWatch(String timeline, String table, long untilMicros, long clearedId) {
    static final RestoreWatch NONE = new RestoreWatch("", "", 0, 0);

    RestoreWatch until(long micros, long id) {
        return new RestoreWatch(timeline, table, micros, id);
    }

    Map<String, Object> encode() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("timeline", timeline);
        fields.put("table", table);
        fields.put("until_us", untilMicros);
        fields.put("cleared_id", clearedId);
        return fields;
    }

    static RestoreWatch decode(Map<String, Object> fields) {
        return new RestoreWatch(
                Json.string(fields.get("timeline")),
                Json.string(fields.get("table")),
                Json.integer(fields.get("until_us")),
                Json.integer(fields.get("cleared_id")));
    }
}
