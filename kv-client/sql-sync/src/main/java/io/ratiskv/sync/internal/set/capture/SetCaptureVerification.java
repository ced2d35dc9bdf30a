package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.capture.CaptureVerification;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.CaptureSetSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.verify.TableComparison;
import io.ratiskv.sync.internal.verify.Verification;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/** Tells how the tables of a captured set differ from their keys. A key is in flight if it has a change record. */
record SetCaptureVerification(KvClient db, Database database, SetPlan plan, Bookmark bookmark) {
    /** A verification reads a table's change records for each chunk with suspects. */
    private static final int RECORDS_MAX = 50_000;

    static Differences verify(
            KvClient db, Database database, CaptureSetSettings set, SetInstallation installation, LongConsumer progress)
            throws SQLException {
        SetKeys keys = new SetKeys(set.prefix());
        Map<String, SourceTable> known = SourceTable.readAll(db, keys, 0);
        SetPlan plan = installation.plan(known);
        Bookmark bookmark = database.transaction(session -> Bookmark.findIfCreated(
                        session, set.name(), plan.changes().table().name()))
                .orElseThrow(() -> new JobBlockedException("capture " + set.name() + " has never run; start it first"));
        List<Omission> omissions = new ArrayList<>(installation.omissions(plan, known));
        // Only a pass finds an oversized row.
        Marker.latest(db, keys).stream()
                .flatMap(marker -> marker.omissions().stream())
                .filter(omission -> omission.cause() == Omission.Cause.BLOCKED && plan.vouchesFor(omission.table()))
                .forEach(omissions::add);
        return new SetCaptureVerification(db, database, plan, bookmark).run(set.name(), known, omissions, progress);
    }

    private Differences run(String job, Map<String, SourceTable> known, List<Omission> omissions, LongConsumer progress)
            throws SQLException {
        String definition = SourceTable.digest(plan.descriptions(known).values());
        List<Verification> verifications = new ArrayList<>();
        for (CapturedTable table : plan.captured()) {
            verifications.add(new Verification(
                    CaptureVerification.withConversion(comparison(table)),
                    job,
                    bookmark::read,
                    (session, state) -> backlog(session, state, table)));
        }
        String obstacle = "";
        List<String> notes = new ArrayList<>(plan.notes());
        omissions.forEach(omission -> notes.add(omission.reason()));
        List<String> unverified = SetInstallation.summary(omissions.stream()
                .filter(omission -> omission.columns().isEmpty() && known.containsKey(omission.table())));
        if (!unverified.isEmpty()) {
            obstacle = String.join(". Also, ", unverified);
        } else if (!plan.missingTriggers().isEmpty()) {
            obstacle = "the triggers of the tables " + plan.missingTriggers().keySet() + " are missing or outdated";
        } else if (database.transaction(session -> plan.changes().hasRequests(session, Set.of())
                || !bookmark.read(session).definition().equals(definition))) {
            obstacle = "the capture has not finished a load or repair";
        }
        return Verification.runAll(verifications, obstacle, notes, progress);
    }

    /** Returns the number of suspects that differ from their keys although no change record or repair explains it. */
    int countUnexplained(CapturedTable table, List<Bytes> suspects) throws SQLException {
        Verification verification = new Verification(
                comparison(table), "", bookmark::read, (session, state) -> backlog(session, state, table));
        return (int) verification.countDifferent(suspects);
    }

    private TableComparison comparison(CapturedTable table) {
        return CaptureVerification.comparison(
                db, database, table.rows(), table.info().key());
    }

    private Verification.Backlog backlog(Session snapshot, Bookmark.State state, CapturedTable table)
            throws SQLException {
        SetChanges changes = plan.changes();
        List<SetChanges.ChangeRecord> records = changes.of(snapshot, table.tag(), RECORDS_MAX + 1);
        if (state.repairsDue() > 0
                || records.stream().anyMatch(record -> record.keys().requestsRepair())) {
            return CaptureVerification.everyKey("the capture has not finished a load or repair");
        }
        if (records.size() > RECORDS_MAX) {
            return CaptureVerification.everyKey("more than " + RECORDS_MAX + " changes are waiting");
        }
        Set<Bytes> recorded = new HashSet<>();
        records.forEach(record -> recorded.addAll(changes.keysOf(record, table)));
        return CaptureVerification.recorded(recorded, changes.table().oldestAge(snapshot, Long.MIN_VALUE));
    }
}
