package io.ratiskv.sync.internal.capture;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.ValueComparison;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.StoreCalls;
import io.ratiskv.sync.internal.verify.TableComparison;
import io.ratiskv.sync.internal.verify.Verification;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells how a captured table differs from its prefix. A key is in flight if it has a change record. */
public final class CaptureVerification {
    /** A verification reads all change records for each chunk with suspects. */
    private static final int RECORDS_MAX = 50_000;

    private CaptureVerification() {}

    public static TableComparison comparison(KvClient db, Database database, CapturePlan plan) {
        return comparison(db, database, plan.source(), plan.info().key());
    }

    public static TableComparison comparison(
            KvClient db, Database database, KeyedTable source, List<Column> keyColumns) {
        return new TableComparison(db, database, source, keyColumns, (key, row, value) -> {
            if (row.isOversized()) {
                return Optional.of("the row is too large for the store");
            }
            Bytes expected = source.values().encode(row.columns());
            return expected.equals(value) ? Optional.empty() : Optional.of(howValuesDiffer(expected, value));
        });
    }

    /** Also checks the conversion that has written the values. A repair could not correct that, so only this reports it. */
    public static TableComparison withConversion(TableComparison plain) {
        return new TableComparison(
                plain.db(),
                plain.database(),
                plain.table(),
                plain.primaryKey(),
                (key, row, value) -> plain.rule()
                        .difference(key, row, value)
                        .or(() -> plain.table().values().columns().stream()
                                .filter(column -> !isConverted(
                                        column.kind(), row.columns().get(column)))
                                .map(column -> "the field of column " + column.name() + " does not hold its value")
                                .findFirst()));
    }

    /** A document is copied, not converted. */
    private static boolean isConverted(Kind kind, @Nullable String stored) {
        return stored == null || kind == Kind.JSON || ValueComparison.holds(kind, stored, kind.toJson(stored));
    }

    private static String howValuesDiffer(Bytes row, Bytes value) {
        try {
            Map<String, Object> stored = Json.parseObject(value);
            return Json.parseObject(row).entrySet().stream()
                    .filter(field -> !field.getValue().equals(stored.get(field.getKey())))
                    .map(field -> "column " + field.getKey() + " differs")
                    .findFirst()
                    .orElse("the value has other fields or another format than the row");
        } catch (IllegalArgumentException e) {
            return "the value is not a JSON object";
        }
    }

    static Differences run(KvClient db, Database database, String job, CapturePlan plan, LongConsumer progress)
            throws SQLException {
        Bookmark bookmark = database.transaction(session -> Bookmark.findIfCreated(
                        session, job, plan.changes().table().name()))
                .orElseThrow(() -> new JobBlockedException("capture " + job + " has never run; start it first"));
        return new Verification(
                        withConversion(comparison(db, database, plan)),
                        job,
                        bookmark::read,
                        (session, state) -> backlog(session, state, plan))
                .run(plan.lacksTriggers() ? plan.missingTriggers("the keys will fall behind") : "", progress);
    }

    /** Inserts a change record for each suspect that differs although it has none, and returns their number. */
    public static int correct(TableComparison comparison, CapturePlan plan, Bookmark bookmark, List<Bytes> suspects)
            throws SQLException {
        record Snapshot(KeyedTable.Rows rows, Bookmark.State state, Optional<Set<Bytes>> recorded) {}
        KeyedTable source = plan.source();
        long revision = StoreCalls.revision(comparison.db(), source.keys().prefix());
        Snapshot snapshot = comparison
                .database()
                .snapshot(
                        source.name(),
                        session -> new Snapshot(
                                source.read(session, suspects),
                                bookmark.read(session),
                                plan.isOfCurrentTable(session)
                                        ? plan.changes().recordedKeys(session, RECORDS_MAX)
                                        : Optional.empty()));
        Bookmark.State state = snapshot.state();
        if (snapshot.recorded().isEmpty()
                || state.repairsDue() > 0
                || !state.definition().equals(plan.definition())) {
            return 0;
        }
        List<Bytes> different = new ArrayList<>(comparison
                .mismatches(snapshot.rows().keys(), snapshot.rows().rows(), Math.max(revision, state.revision()))
                .keySet());
        different.removeAll(snapshot.recorded().get());
        comparison.database().update(session -> plan.changes().record(session, different));
        return different.size();
    }

    private static Verification.Backlog backlog(Session snapshot, Bookmark.State state, CapturePlan plan)
            throws SQLException {
        if (!plan.lacksTriggers()
                && (state.repairsDue() > 0 || !state.definition().equals(plan.definition()))) {
            return everyKey("the capture has not finished a load or repair");
        }
        Optional<Set<Bytes>> recorded = plan.changes().recordedKeys(snapshot, RECORDS_MAX);
        if (recorded.isEmpty()) {
            return everyKey("more than " + RECORDS_MAX + " changes are waiting");
        }
        return recorded(recorded.get(), plan.changes().table().oldestAge(snapshot, Long.MIN_VALUE));
    }

    /** @param age that of the oldest change record */
    public static Verification.Backlog recorded(Set<Bytes> recorded, Duration age) {
        String obstacle = age.compareTo(Worker.STALLED_AFTER) > 0
                ? "the oldest change has waited for " + age.toSeconds() + " s"
                : "";
        return (keys, rows) -> new Verification.InFlight(
                keys.stream().filter(recorded::contains).collect(Collectors.toSet()), obstacle);
    }

    public static Verification.Backlog everyKey(String obstacle) {
        return (keys, rows) -> new Verification.InFlight(Set.copyOf(keys), obstacle);
    }
}
