package io.ratiskv.sync.internal.follow.prefix;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.capture.CapturePlan;
import io.ratiskv.sync.internal.capture.SourceLookup;
import io.ratiskv.sync.internal.capture.SourceSchema;
import io.ratiskv.sync.internal.follow.FieldMapping;
import io.ratiskv.sync.internal.follow.SourceFit;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.settings.CaptureSettings;
import io.ratiskv.sync.internal.settings.JobSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The source of a prefix and its first values, with which a check predicts whether a follower can write them. */
record FirstRows(SourceLookup.Source source, Map<Bytes, Bytes> values) {
    /** Reads the capture's table if the capture is checked too, because it need not have run; otherwise the store. */
    static FirstRows read(KvClient db, String prefix, SetupChecks checks) {
        for (JobSettings job : checks.others()) {
            if (job instanceof CaptureSettings capture && prefix.startsWith(capture.prefix())) {
                try {
                    return of(capture, prefix);
                } catch (SQLException e) {
                    checks.note(uncompared(capture, Dialect.message(e)));
                } catch (JobBlockedException e) {
                    checks.note(uncompared(capture, String.valueOf(e.getMessage())));
                }
            }
        }
        Map<Bytes, Bytes> values = new LinkedHashMap<>();
        db.range(Range.prefix(prefix).limit(SetupChecks.SAMPLES_MAX))
                .entries()
                .forEach(entry -> values.put(entry.key(), entry.value()));
        return new FirstRows(new SourceLookup(db, prefix).find(), values);
    }

    private static String uncompared(CaptureSettings capture, String reason) {
        return "the table of capture " + capture.name() + " cannot be compared with the follower's: " + reason;
    }

    private static FirstRows of(CaptureSettings capture, String prefix) throws SQLException {
        Database database = new Database(capture.pool());
        CapturePlan plan = database.transaction(session -> CapturePlan.read(session, capture));
        KeyedTable table = plan.source();
        KeyedTable.Rows rows = database.snapshot(
                table.name(),
                session -> table.read(
                        session,
                        table.keysAfter(session, null, plan.info().key()).stream()
                                .filter(key -> key.startsWith(Bytes.of(prefix)))
                                .limit(SetupChecks.SAMPLES_MAX)
                                .toList()));
        Map<Bytes, Bytes> values = new LinkedHashMap<>();
        for (Bytes key : rows.keys()) {
            KeyedTable.Row row = rows.rows().get(key);
            if (row != null && !row.isOversized()) {
                values.put(key, table.values().encode(row.columns()));
            }
        }
        return new FirstRows(SourceLookup.Source.of(SourceSchema.of(capture.name(), table)), values);
    }

    /**
     * Adds the reasons why the follower would block on these or on any values. They are written, and rolled back, only
     * if the table is still empty.
     */
    void check(Database database, TargetTable target, SetupChecks checks) throws SQLException {
        FieldMapping mapping = target.mapping();
        source.schema()
                .ifPresent(schema -> SourceFit.misfits(target.rows().dialect(), mapping, schema)
                        .forEach(checks::add));
        boolean rehearses = !values.isEmpty() && database.transaction(target::isEmpty);
        mapping.check(checks, !rehearses);
        if (checks.problems().isEmpty()) {
            for (Map.Entry<Bytes, Bytes> row : values.entrySet()) {
                if (rehearses) {
                    target.rehearse(database, row.getKey(), Optional.of(row.getValue()));
                } else {
                    target.requireConvertible(row.getKey(), row.getValue());
                }
            }
            if (rehearses) {
                target.rehearseTogether(database, values);
            }
        }
    }
}
