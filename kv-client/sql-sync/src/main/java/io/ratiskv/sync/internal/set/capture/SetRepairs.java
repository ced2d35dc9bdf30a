package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.internal.capture.CaptureVerification;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.verify.TableComparison;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Loads and repairs the tables of a set, by inserting a change record for each key that differs. Not thread-safe. */
final class SetRepairs {
    private static final int REQUESTS_PAGE = 500;

    /** The repair of one table, which deletes its request when it has recorded every difference. */
    private static final class Repair {
        final CapturedTable table;
        final RowId request;
        final TableComparison.Scan scan;
        List<Bytes> unrecorded = List.of();

        Repair(CapturedTable table, RowId request, TableComparison.Scan scan) {
            this.table = table;
            this.request = request;
            this.scan = scan;
        }
    }

    private final KvClient db;
    private final Database database;
    private final SetInstallation installation;
    private final TableHolds holds;
    private long compared;

    /** Survives errors, so that the load of a large table does not start again after each of them. */
    private @Nullable Repair repair;

    SetRepairs(KvClient db, Database database, SetInstallation installation, TableHolds holds) {
        this.db = db;
        this.database = database;
        this.installation = installation;
        this.holds = holds;
    }

    /** Returns the number of rows that all repairs have compared. */
    long compared() {
        return compared;
    }

    void abandon() {
        repair = null;
    }

    /** Abandons the running repair unless a new relay has its table unchanged. */
    void abandonIfRedefined(SetRelay relay) {
        if (repair != null && !relay.table(repair.table.tag()).equals(Optional.of(repair.table))) {
            repair = null;
        }
    }

    /** A table that has no changes is no omission, although it is locked. */
    boolean isComparable(CapturedTable table) throws SQLException {
        boolean isReadable = isReadable(table);
        holds.retain(Set.of());
        return isReadable;
    }

    /** A comparison would wait long for a lock, and the other tables with it. */
    private boolean isReadable(CapturedTable table) throws SQLException {
        return database.transaction(session -> {
            TableHolds.limitLockWaits(session);
            try {
                // PostgreSQL rejects a cached statement whose result has changed its types.
                session.any("SELECT 1 FROM (SELECT "
                        + table.rows().values().columns().stream()
                                .map(column -> session.dialect().quote(column.name()))
                                .collect(Collectors.joining(", "))
                        + " FROM " + session.name(table.info().name()) + " LIMIT 0) probe");
                return true;
            } catch (SQLException e) {
                holds.hold(table, e);
                session.connection().rollback();
                return false;
            }
        });
    }

    void request(SetPlan plan, List<String> tags) throws SQLException {
        database.update(session -> plan.changes().request(session, tags));
    }

    static List<String> allTags(SetPlan plan) {
        return plan.captured().stream().map(CapturedTable::tag).toList();
    }

    /**
     * Compares one chunk. The next pass moves its change records.
     *
     * @param givesUp asked while the requests for a table keep arriving
     */
    void step(SetInstallation.Installed set, SetRelay relay, SetRelay.Pass pass, BooleanSupplier givesUp)
            throws SQLException {
        SetChanges changes = set.plan().changes();
        if (pass.isRewound()) {
            Bookmark bookmark = set.bookmark();
            installation.continuePositions(set.plan().positions(), bookmark);
            database.update(session -> {
                long due = bookmark.lock(session).repairsDue();
                if (due > 0) {
                    changes.request(session, allTags(set.plan()));
                    bookmark.completeRepair(session, due);
                }
            });
            repair = null;
            return;
        }
        if (repair == null || !pass.requests().contains(repair.table.tag())) {
            // Several processes are then likely to repair different tables.
            List<String> tags = List.copyOf(pass.requests());
            String tag = tags.get(ThreadLocalRandom.current().nextInt(tags.size()));
            repair = start(changes, relay.table(tag).orElseThrow(), givesUp);
        }
        Repair running = repair;
        if (running == null || !isReadable(running.table)) {
            return;
        }
        while (running.unrecorded.isEmpty() && !running.scan.isDone()) {
            long before = running.scan.compared();
            running.unrecorded = running.scan.next();
            compared += running.scan.compared() - before;
            if (running.scan.compared() - before == KeyedTable.KEYS_MAX) {
                break;
            }
        }
        database.update(session -> {
            changes.record(session, running.table, running.unrecorded);
            if (running.scan.isDone()) {
                changes.table().delete(session, List.of(running.request));
            }
        });
        running.unrecorded = List.of();
        if (running.scan.isDone()) {
            repair = null;
        }
    }

    /** Several requests are replaced by a new one, which no repair that has already begun will delete. */
    private @Nullable Repair start(SetChanges changes, CapturedTable table, BooleanSupplier givesUp)
            throws SQLException {
        String tag = table.tag();
        while (true) {
            List<RowId> requests = database.transaction(session -> changes.requests(session, tag, REQUESTS_PAGE));
            if (requests.size() <= 1) {
                return requests.isEmpty()
                        ? null
                        : new Repair(table, requests.get(0), comparison(table).scan(0));
            }
            database.update(session -> {
                if (changes.table().delete(session, requests) > 0) {
                    changes.request(session, List.of(tag));
                }
            });
            if (givesUp.getAsBoolean()) {
                // A trigger that no longer fits its table requests a repair with every write.
                return null;
            }
        }
    }

    TableComparison comparison(CapturedTable table) {
        return CaptureVerification.comparison(
                db, database, table.rows(), table.info().key());
    }
}
