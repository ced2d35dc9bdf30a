package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records in the store which requests for a repair concern only some columns, so that all processes of a capture omit
 * only those. A request without a record concerns the whole table, as every request does for earlier releases.
 */
record ColumnRepairs(KvClient db, String job) {
    /** Returns the columns of each such request. */
    Map<RowId, List<String>> read() {
        Map<RowId, List<String>> all = new HashMap<>();
        db.get(JobKeys.columnRepairsKey(job)).stream()
                .flatMap(entry -> Json.array(Json.parse(entry.value())).stream())
                .map(Json::array)
                .forEach(fields -> all.put(
                        new RowId(Json.integer(fields.get(0)), Json.integer(fields.get(1))),
                        Json.array(fields.get(2)).stream().map(Json::string).toList()));
        return all;
    }

    /**
     * Requests repairs, each of which replaces its table's unfinished repair of columns.
     *
     * @param session has locked the bookmark
     * @param columns by tag
     */
    void request(Session session, SetChanges changes, Map<String, Set<String>> columns) throws SQLException {
        if (columns.isEmpty()) {
            return;
        }
        Map<RowId, List<String>> all = read();
        Set<RowId> unfinished = new HashSet<>();
        for (String clause : RelayTable.matching(session, List.copyOf(all.keySet()))) {
            unfinished.addAll(changes.table().ids(session, clause));
        }
        all.keySet().retainAll(unfinished);
        for (Map.Entry<String, Set<String>> table : columns.entrySet()) {
            Set<String> names = new TreeSet<>(table.getValue());
            for (RowId earlier : changes.requests(session, table.getKey(), 1)) {
                if (all.containsKey(earlier)) {
                    names.addAll(all.get(earlier));
                    changes.table().delete(session, List.of(earlier));
                }
            }
            changes.request(session, List.of(table.getKey()));
            List<RowId> requests = changes.requests(session, table.getKey(), 2);
            if (requests.size() == 1) {
                all.put(requests.get(0), List.copyOf(names));
            }
        }
        List<Object> json = new ArrayList<>();
        all.forEach((request, names) -> json.add(List.of(request.id(), request.createdMicros(), names)));
        StoreCalls.commit(db, Txn.of(Put.of(Bytes.of(JobKeys.columnRepairsKey(job)), Json.write(json))));
    }
}
