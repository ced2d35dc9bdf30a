package io.ratiskv.sync.internal.set.capture;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.Position;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.relay.Holds;
import io.ratiskv.sync.internal.relay.ReceiptChain;
import io.ratiskv.sync.internal.relay.RelaySource;
import io.ratiskv.sync.internal.relay.RestoreWatch;
import io.ratiskv.sync.internal.relay.RowFloor;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.relay.RowRelay;
import io.ratiskv.sync.internal.row.FieldNotes;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Moves the changes of a set into the store. A <em>pass</em> reads the bookmark, all change records and the rows of
 * their keys in one snapshot, and writes those rows with the receipts of a {@link RowRelay}. Afterwards the store
 * equals that snapshot: a key that had changed either had a change record in it, or was written by an earlier pass and
 * has not changed since. The last commit of the pass therefore has a {@link Marker}, if the schema is still that of the
 * plan. A table is an {@link Omission} of the marker while a change record of it stays: a request for its repair, that
 * of an oversized row, or any while it is locked.
 *
 * <p>A pass that needs several commits keeps its snapshot open between them. One thread calls the methods of an
 * instance.
 */
final class SetRelay {
    private static final int PAGE_RECORDS_MAX = 1_000;
    private static final int OPERATIONS_MAX = 1_000;
    private static final int VALUE_BYTES_MAX = 1024 * 1024;

    /** An open snapshot delays vacuuming and migrations. A pass that ends early has no marker, but its work is kept. */
    private static final Duration SNAPSHOT_MAX = Duration.ofSeconds(30);

    /** A long pass of another process is left alone for this long after its latest commit. */
    private static final Duration YIELD = Duration.ofSeconds(2);

    /** An oversized row is read again at this interval. */
    private static final Duration OVERSIZED_RETRY = Duration.ofSeconds(1);

    /**
     * @param records the number of change records that were moved
     * @param requests the tags of the tables whose repair is requested, and that are not held
     * @param isRewound whether the bookmark asks for a repair of all tables
     */
    record Pass(RowRelay.Outcome outcome, int records, Set<String> requests, boolean isRewound) {
        static Pass of(RowRelay.Outcome outcome) {
            return new Pass(outcome, 0, Set.of(), false);
        }
    }

    /** Ends a pass early. */
    private static final class Abandoned extends SQLException {
        final RowRelay.Outcome outcome;

        Abandoned(RowRelay.Outcome outcome) {
            this.outcome = outcome;
        }
    }

    private final KvClient db;
    private final Database database;
    private final SetInstallation.Installed set;
    private final SetChanges changes;
    private final SetKeys keys;
    private final Map<String, CapturedTable> byTag = new HashMap<>();

    private final TableHolds holds;
    private final RowFloor floor;

    private final ColumnRepairs columnRepairs;

    /** The change records of oversized rows. */
    private final Map<RowId, Omission> oversized = new HashMap<>();

    private final Ticker oversizedRetry = new Ticker(OVERSIZED_RETRY);

    /** Those of the latest complete pass. */
    private volatile List<Omission> omissions;

    /** The position of the latest marker that this relay knows of. */
    private @Nullable Position markerPosition;

    /** The bookmark after the pass that has written or found that marker. */
    private long markerRevision;

    private boolean hasYielded;

    SetRelay(
            KvClient db,
            Database database,
            SetInstallation.Installed set,
            SetKeys keys,
            TableHolds holds,
            RowFloor floor,
            ColumnRepairs columnRepairs) {
        this.db = db;
        this.database = database;
        this.set = set;
        this.changes = set.plan().changes();
        this.keys = keys;
        this.holds = holds;
        this.floor = floor;
        this.columnRepairs = columnRepairs;
        this.omissions = set.omissions();
        set.plan().captured().forEach(table -> byTag.put(table.tag(), table));
    }

    Optional<CapturedTable> table(String tag) {
        return Optional.ofNullable(byTag.get(tag));
    }

    Optional<Position> markerPosition() {
        return Optional.ofNullable(markerPosition);
    }

    /** Any thread may call this. */
    List<Omission> omissions() {
        return omissions;
    }

    /** Without a transaction, an idle relay costs the database two statements. */
    boolean isIdle() throws SQLException {
        return omissions.equals(set.omissions())
                && database.autoCommit(session -> !hasChanges(session)
                        && set.plan().positions().highest(session).equals(markerPosition()));
    }

    private boolean hasChanges(Session session) throws SQLException {
        return floor.poll(session, changes.table(), Holds.Filter.ALL);
    }

    /** Returns whether the latest pass has left a backlog to the process that is moving it. */
    boolean hasYielded() {
        return hasYielded;
    }

    Pass pass() throws SQLException {
        hasYielded = false;
        if (oversizedRetry.isDue()) {
            oversized.clear();
        }
        try {
            Writer writer = database.snapshot(session -> new Writer(session).read());
            return writer.finish();
        } catch (Abandoned e) {
            if (e.outcome == RowRelay.Outcome.CONTENDED && !hasYielded) {
                set.chain().reconcile(true);
            }
            return Pass.of(e.outcome);
        }
    }

    /** The state of one pass. */
    private final class Writer {
        private final Session snapshot;
        private final Bookmark.State bookmark;
        private final Optional<Position> position;

        /** By tag; empty if a table has several. */
        private final Map<String, Optional<RowId>> requests = new TreeMap<>();

        private final Map<String, Omission> held = holds.current();
        private final Map<String, Omission> withOversizedRows = new TreeMap<>();

        /** The keys of the current page whose rows are oversized. */
        private final Map<Bytes, Omission> unwritten = new HashMap<>();

        /** The keys of the change records that stay. One change record is enough to have a row read again. */
        private final Set<Bytes> kept = new HashSet<>();

        private final Set<String> intact = new HashSet<>();
        private final List<Op> operations = new ArrayList<>();
        private List<RowId> moved = List.of();
        private @Nullable List<RowId> witness;
        private long bytes;
        private long revision;
        private int records;
        private boolean isComplete;

        Writer(Session snapshot) throws SQLException {
            this.snapshot = snapshot;
            this.bookmark = set.bookmark().read(snapshot);
            this.position = set.plan().positions().highest(snapshot);
            this.revision = bookmark.revision();
        }

        /** Commits all but the last operations, which are written after the snapshot has ended. */
        Writer read() throws SQLException {
            if (!bookmark.definition().equals(set.definition())) {
                throw new Abandoned(RowRelay.Outcome.REDEFINED);
            }
            if (isUnchanged()) {
                throw new Abandoned(RowRelay.Outcome.IDLE);
            }
            TableHolds.limitLockWaits(snapshot);
            if (isPostgres() && !set.plan().version().isCurrent(snapshot)) {
                throw new Abandoned(RowRelay.Outcome.REDEFINED);
            }
            Ticker limit = new Ticker(SNAPSHOT_MAX);
            limit.restart();
            long start = floor.start(snapshot, changes.table());
            while (true) {
                List<SetChanges.ChangeRecord> page = changes.from(snapshot, start, held.keySet(), PAGE_RECORDS_MAX);
                isComplete = page.size() < PAGE_RECORDS_MAX;
                if (!isComplete
                        && revision != set.chain().appendedRevision()
                        && bookmark.sinceMoved().compareTo(YIELD) < 0) {
                    hasYielded = true;
                    throw new Abandoned(RowRelay.Outcome.CONTENDED);
                }
                load(page);
                if (isComplete) {
                    return this;
                }
                if (limit.isDue()) {
                    readWitness();
                    return this;
                }
                commitEarly();
                start = page.get(page.size() - 1).id().id() + 1;
            }
        }

        /** Returns whether this relay's latest marker is still true, as it usually is for the pass that follows it. */
        private boolean isUnchanged() throws SQLException {
            return position.isPresent()
                    && position.equals(markerPosition())
                    && revision == markerRevision
                    && bookmark.repairsDue() == 0
                    && omissions.equals(set.omissions())
                    && !hasChanges(snapshot);
        }

        private void load(List<SetChanges.ChangeRecord> page) throws SQLException {
            Map<String, Set<Bytes>> changed = new LinkedHashMap<>();
            Map<RowId, Set<Bytes>> keysOfRecords = new LinkedHashMap<>();
            for (SetChanges.ChangeRecord record : page) {
                CapturedTable table = byTag.get(record.tag());
                if (table == null) {
                    // If the table becomes part of the set, it is repaired.
                    keysOfRecords.put(record.id(), Set.of());
                } else if (record.keys().requestsRepair()) {
                    requests.merge(record.tag(), Optional.of(record.id()), (one, another) -> Optional.empty());
                } else if (oversized.containsKey(record.id())) {
                    withOversizedRows.putIfAbsent(table.name(), requireNonNull(oversized.get(record.id())));
                    kept.addAll(changes.keysOf(record, table));
                } else {
                    Set<Bytes> wanted = changes.keysOf(record, table);
                    keysOfRecords.put(record.id(), wanted);
                    changed.computeIfAbsent(record.tag(), tag -> new LinkedHashSet<>())
                            .addAll(wanted);
                }
            }
            unwritten.clear();
            for (Map.Entry<String, Set<Bytes>> table : changed.entrySet()) {
                load(requireNonNull(byTag.get(table.getKey())), List.copyOf(table.getValue()));
            }
            List<RowId> ids = new ArrayList<>();
            keysOfRecords.forEach((id, wanted) -> wanted.stream()
                    .filter(key -> unwritten.containsKey(key) && !kept.contains(key))
                    .findFirst()
                    .map(unwritten::get)
                    .ifPresentOrElse(omission -> keep(id, wanted, omission), () -> ids.add(id)));
            moved = ids;
            records += ids.size();
        }

        private void keep(RowId record, Set<Bytes> keysOfRecord, Omission omission) {
            kept.addAll(keysOfRecord);
            withOversizedRows.putIfAbsent(omission.table(), omission);
            if (oversized.size() < PAGE_RECORDS_MAX) {
                oversized.put(record, omission);
            }
        }

        /** A failure ends the pass, which releases its locks. The next pass leaves the table out. */
        private KeyedTable.Rows read(CapturedTable table, List<Bytes> wanted) throws SQLException {
            KeyedTable.Rows part;
            boolean isIntact;
            try {
                part = table.rows().read(snapshot, wanted);
                isIntact = part.rows().size() == part.keys().size()
                        || !intact.add(table.tag())
                        || table.isIntactIn(snapshot);
            } catch (SQLException e) {
                holds.hold(table, e);
                throw new Abandoned(RowRelay.Outcome.MORE);
            }
            if (!isIntact) {
                throw new Abandoned(RowRelay.Outcome.REDEFINED);
            }
            return part;
        }

        private void load(CapturedTable table, List<Bytes> wanted) throws SQLException {
            for (int from = 0; from < wanted.size(); ) {
                KeyedTable.Rows part = read(table, wanted.subList(from, wanted.size()));
                for (Bytes key : part.keys()) {
                    add(table, key, part.rows().get(key));
                }
                from += part.keys().size();
            }
        }

        private void add(CapturedTable table, Bytes key, KeyedTable.@Nullable Row row) throws SQLException {
            boolean isKeyTooLong = key.length() > StoreCalls.KEY_BYTES_MAX;
            if (row == null && isKeyTooLong) {
                return;
            }
            Bytes value = row == null || row.isOversized()
                    ? Bytes.EMPTY
                    : table.rows().values().encode(row.columns());
            if (row != null && (isKeyTooLong || row.isOversized() || value.length() > VALUE_BYTES_MAX)) {
                String remedy = isKeyTooLong
                        ? "its key has more than " + StoreCalls.KEY_BYTES_MAX + " bytes; shorten it"
                        : "its JSON has more than " + VALUE_BYTES_MAX + " bytes; make the row smaller, or add the"
                                + " large column to the capture's exclude-columns";
                unwritten.put(
                        key,
                        Omission.blocked(
                                table.name(),
                                "row " + FieldNotes.shortened(key.utf8()) + " of table "
                                        + table.info().name() + " is held: " + remedy));
                return;
            }
            long size = (long) key.length() + value.length();
            if (!operations.isEmpty()
                    && (operations.size() == OPERATIONS_MAX || bytes + size > RelaySource.BATCH_BYTES_MAX)) {
                commitEarly();
            }
            operations.add(row == null ? Delete.key(key) : Put.of(key, value));
            bytes += size;
        }

        private void readWitness() throws SQLException {
            if (witness == null) {
                witness = changes.last(snapshot);
            }
        }

        private void commitEarly() throws SQLException {
            if (!operations.isEmpty() || !moved.isEmpty()) {
                readWitness();
                commit();
            }
        }

        Pass finish() throws SQLException {
            boolean isConsistent = isComplete && bookmark.repairsDue() == 0;
            if (isConsistent && position.isEmpty()) {
                throw new Abandoned(RowRelay.Outcome.REDEFINED);
            }
            if (isConsistent) {
                omissions = findOmissions();
                if (records > 0 || !hasMarker(position.get())) {
                    addMarker(new Marker(position.get(), bookmark.nowMicros(), set.definition(), omissions, 0));
                }
                Set<String> unread = new HashSet<>(requests.keySet());
                unread.addAll(held.keySet());
                holds.retain(unread);
            }
            boolean isIdle = operations.isEmpty() && moved.isEmpty() && records == 0;
            if (!operations.isEmpty() || !moved.isEmpty()) {
                commit();
            }
            if (isConsistent) {
                markerPosition = position.get();
                markerRevision = revision;
            }
            return new Pass(
                    !isComplete ? RowRelay.Outcome.MORE : isIdle ? RowRelay.Outcome.IDLE : RowRelay.Outcome.DRAINED,
                    records,
                    requests.keySet(),
                    bookmark.repairsDue() > 0);
        }

        private List<Omission> findOmissions() {
            List<Omission> found = new ArrayList<>(set.omissions());
            found.addAll(held.values());
            found.addAll(withOversizedRows.values());
            Map<RowId, List<String>> limited = requests.isEmpty() ? Map.of() : columnRepairs.read();
            requests.forEach((tag, request) -> {
                List<String> columns = request.map(limited::get).orElse(List.of());
                String table = requireNonNull(byTag.get(tag)).name();
                found.add(
                        columns.isEmpty()
                                ? Omission.pending(table, "is being loaded or repaired")
                                : new Omission(
                                        table,
                                        columns,
                                        Omission.Cause.PENDING,
                                        "the columns " + columns + " of table " + table + " are being loaded",
                                        Remedy.NONE));
            });
            return found;
        }

        /** The catalog of MySQL and MariaDB has no snapshots, so it is read after that of the pass. */
        private void addMarker(Marker marker) throws SQLException {
            if (!isPostgres() && !database.transaction(set.plan().version()::isCurrent)) {
                throw new Abandoned(RowRelay.Outcome.REDEFINED);
            }
            List<Omission> published = marker.omissions().stream()
                    .filter(omission -> set.described().containsKey(omission.table()))
                    .toList();
            operations.add(Put.of(published.isEmpty() ? keys.marker() : keys.partialMarker(), marker.encode()));
        }

        private boolean isPostgres() {
            return SetDialect.of(set.plan().dialect()).isPostgres();
        }

        /** Whether another process has written the marker for this state, which is then the job's latest commit. */
        private boolean hasMarker(Position highest) {
            return Marker.latest(db, keys)
                    .filter(latest -> latest.revision() >= revision
                            && latest.omissions().equals(omissions)
                            && latest.position().source().equals(highest.source())
                            && latest.position().number() >= highest.number())
                    .isPresent();
        }

        private void commit() throws SQLException {
            List<RowId> pending = witness == null
                    ? List.of()
                    : witness.stream().filter(id -> !moved.contains(id)).toList();
            ReceiptChain chain = set.chain();
            operations.add(Delete.key(keys.problem()));
            if (!chain.append(
                    revision,
                    chain.receipt(revision, bookmark.nowMicros(), moved, pending, RestoreWatch.NONE),
                    List.copyOf(operations))) {
                throw new Abandoned(RowRelay.Outcome.CONTENDED);
            }
            if (witness != null) {
                witness = pending;
            }
            revision = chain.appendedRevision();
            operations.clear();
            moved = List.of();
            bytes = 0;
        }
    }
}
