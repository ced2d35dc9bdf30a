package io.ratiskv.sync.internal.follow.prefix;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.follow.Incarnations;
import io.ratiskv.sync.internal.job.QuietPeriod;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Incarnation;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.Bookmark;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the table of a prefix's follower no longer is what its bookmark describes, because one of them has been
 * restored, truncated or created again. Every transaction that writes the table checks the {@link Incarnations} of both,
 * and a witness: a row that must exist. The witness finds what the catalog does not show, such as a DELETE, or MySQL's
 * TRUNCATE. Not thread-safe.
 */
final class TableContinuity {
    /** The witness is read in each transaction, so a larger value is not compared. */
    private static final int WITNESS_BYTES_MAX = 8 * 1024;

    private static final int COUNT_MAX = 1_000_000;

    /** Equals no table, so that every process knows that a load is due. */
    private static final Incarnation DISTURBED = new Incarnation("disturbed", "");

    enum Verdict {
        INTACT,
        /** A restore may still be loading the table. */
        CHANGING,
        /** The follower must start a load, and then call {@link #accept}. */
        REPLACED
    }

    /** The key had a row at this revision, with this value if it is present. */
    private record Witness(Bytes key, Optional<Bytes> value, long revision) {}

    private record Found(Bookmark.State state, Incarnations tables, List<Bytes> firstKeys, boolean lacksWitness) {}

    private final KvClient db;
    private final Database database;
    private final String job;
    private final QuietPeriod quiet;

    /** The tables that may be written; null if they must be examined first. */
    private @Nullable Incarnations accepted;

    private @Nullable Incarnations settled;
    private @Nullable Witness witness;
    private String witnessDefinition = "";
    private boolean isDisturbed;
    private boolean wasBookmarkMissing;

    TableContinuity(KvClient db, Database database, String job, QuietPeriod quiet) {
        this.db = db;
        this.database = database;
        this.job = job;
        this.quiet = quiet;
    }

    /** Records that the bookmark was not found. If it returns, it has been restored. */
    void missBookmark() {
        wasBookmarkMissing = true;
    }

    /** Makes the next examination ask for a load. */
    void disturb() {
        isDisturbed = true;
        accepted = null;
    }

    boolean needsExamination() {
        return accepted == null;
    }

    boolean hasWitnessSince(long revision) {
        return witness != null && witness.revision() >= revision;
    }

    /** @throws JobBlockedException if the table waits for a restore, or another program keeps writing it */
    Verdict examine(TargetTable target, Bookmark bookmark) throws SQLException {
        accepted = null;
        if (!witnessDefinition.equals(target.definition())) {
            witnessDefinition = target.definition();
            witness = null;
        }
        Incarnations.Stored stored = Incarnations.read(db, job);
        Found found = database.snapshot(target.info().name(), session -> {
            Bookmark.State state = bookmark.read(session);
            boolean lacksWitness = lacksWitness(session, target, state, Long.MAX_VALUE, Set.of());
            List<Bytes> first =
                    target.rows().keysAfter(session, null, target.info().key());
            return new Found(state, incarnations(session, target), first, lacksWitness);
        });
        Incarnations known = judge(stored.value().orElse(found.tables()), found, target);
        if (!known.replace(db, job, stored)) {
            // Another process has examined the tables at the same time, and the next examination sees its result.
            return Verdict.CHANGING;
        }
        isDisturbed = false;
        wasBookmarkMissing = false;
        if (!known.table().equals(found.tables().table())) {
            witness = null;
            return awaitQuiet(known, found, target);
        }
        long revision = found.state().revision();
        if (revision > 0 && (witness == null || witness.revision() != revision)) {
            witness = found.firstKeys().isEmpty()
                    ? null
                    : new Witness(found.firstKeys().get(found.firstKeys().size() - 1), Optional.empty(), revision);
        }
        quiet.reset();
        accepted = known;
        return Verdict.INTACT;
    }

    /** Returns the record with what has been found. Its table differs from the actual one if a load is due. */
    private Incarnations judge(Incarnations known, Found found, TargetTable target) {
        long revision = found.state().revision();
        boolean isEmptied = found.firstKeys().isEmpty()
                && found.state().definition().equals(target.definition())
                && hadKeys(target, revision);
        boolean isRewound = witness != null && witness.revision() > Math.abs(revision);
        if (wasBookmarkMissing
                || (isEmptied && isRewound)
                || !known.own().equals(found.tables().own())) {
            return new Incarnations(DISTURBED, found.tables().own(), 0, System.currentTimeMillis(), revision);
        }
        return isDisturbed || isEmptied || found.lacksWitness() ? known.withTable(DISTURBED) : known;
    }

    private Verdict awaitQuiet(Incarnations known, Found found, TargetTable target) throws SQLException {
        TableName table = target.info().name();
        boolean isEmpty = found.firstKeys().isEmpty();
        String remedy = "run 'kvctl sync repair FILE " + job + "'";
        if (isEmpty
                && Incarnations.isRecent(known.ownReplacedMillis())
                && hadKeys(target, known.restoredRevision())
                && hadKeys(target, Math.abs(found.state().revision()))) {
            quiet.reset();
            throw new JobBlockedException("the bookmark of follower " + job + " has been restored, but table " + table
                            + " is empty; the follower continues when the restore has loaded it. If there is nothing to load, "
                            + remedy)
                    .offering(Remedy.REPAIR);
        }
        if (isEmpty && database.transaction(session -> session.dialect().hasUncommittedRows(session, table))) {
            quiet.interrupt();
        } else if (quiet.hasPassed(List.of(found.tables(), database.transaction(session -> extent(session, target))))) {
            settled = known.withTable(found.tables().table());
            return Verdict.REPLACED;
        }
        if (quiet.isOverdue()) {
            throw new JobBlockedException("table " + table
                            + " has been replaced or emptied, and another program is still"
                            + " writing it; the follower continues when that has ended. If it is not a restore, "
                            + remedy)
                    .offering(Remedy.REPAIR);
        }
        return Verdict.CHANGING;
    }

    /** Changes while rows are loaded. The count is bounded; beyond it, dumps load in the order of the key. */
    private static List<String> extent(Session session, TargetTable target) throws SQLException {
        String table = session.name(target.info().name());
        String last = target.info().key().stream()
                .map(column -> session.dialect().text("t", column))
                .collect(Collectors.joining(", ", "CONCAT_WS('/', ", ")"));
        String order = target.info().key().stream()
                .map(column -> "t." + session.dialect().quote(column.name()) + " DESC")
                .collect(Collectors.joining(", "));
        return session.strings("SELECT CONCAT_WS(' ', COUNT(*), (SELECT " + last + " FROM " + table + " t ORDER BY "
                + order + " LIMIT 1)) FROM (SELECT 1 AS one FROM " + table + " LIMIT " + COUNT_MAX + ") c");
    }

    private boolean hadKeys(TargetTable target, long revision) {
        try {
            return revision > 0
                    && !db.range(Range.prefix(target.rows().keys().prefix())
                                    .withKeysOnly()
                                    .limit(1)
                                    .atRevision(revision))
                            .entries()
                            .isEmpty();
        } catch (CompactedException e) {
            return true;
        }
    }

    /** Accepts the tables that were found to be {@link Verdict#REPLACED}. Call this after a load has been started. */
    void accept() {
        if (settled != null) {
            accept(settled);
        }
    }

    /** Like {@link #accept()}, for a repair, which does not wait for a restore. */
    void acceptAsFound(TargetTable target) throws SQLException {
        accept(database.transaction(session -> incarnations(session, target)));
    }

    private void accept(Incarnations tables) {
        // If another process gets ahead, the next examination reads its record.
        tables.replace(db, job, Incarnations.read(db, job));
        accepted = tables;
        settled = null;
        witness = null;
        isDisturbed = false;
        wasBookmarkMissing = false;
        quiet.reset();
    }

    /**
     * Returns whether a transaction that has locked the bookmark may write the table.
     *
     * @param changed includes all keys that have changed between the revision {@code since} and the bookmark
     */
    boolean isIntact(Session session, TargetTable target, Bookmark.State state, long since, Set<Bytes> changed)
            throws SQLException {
        // The lock of this read keeps the table from being replaced after the checks.
        session.any("SELECT 1 FROM " + session.name(target.info().name()) + " LIMIT 0");
        Incarnations found = incarnations(session, target);
        if (accepted == null
                || !accepted.table().equals(found.table())
                || !accepted.own().equals(found.own())) {
            accepted = null;
        } else if (lacksWitness(session, target, state, since, changed)) {
            disturb();
        }
        return accepted != null;
    }

    private boolean lacksWitness(
            Session session, TargetTable target, Bookmark.State state, long since, Set<Bytes> changed)
            throws SQLException {
        Witness known = witness;
        if (known == null || !state.definition().equals(witnessDefinition)) {
            return false;
        }
        boolean isUnchanged = known.revision() == Math.abs(state.revision())
                || (since <= known.revision() && known.revision() < state.revision() && !changed.contains(known.key()));
        if (!isUnchanged) {
            return false;
        }
        List<Bytes> key = List.of(known.key());
        if (known.value().isEmpty()) {
            return target.rows().existing(session, key).isEmpty();
        }
        KeyedTable.Row row = target.rows().read(session, key).rows().get(known.key());
        Bytes value = known.value().get();
        return row == null
                || target.damage(row, value, target.notations(session, target.undecided(row, value)))
                        .isPresent();
    }

    /** Records that the table has all these changes, which lead from one revision to the other. */
    void written(TargetTable target, Map<Bytes, Optional<Bytes>> changes, long from, long to) {
        Witness known = witness;
        witness =
                known != null && from <= known.revision() && known.revision() <= to && !changes.containsKey(known.key())
                        ? new Witness(known.key(), known.value(), to)
                        : null;
        boolean compares = target.mapping().rules().settings().comparesContinuously();
        // The latest change is the one that an older copy of the table most likely lacks.
        changes.forEach((key, value) -> {
            if (value.isPresent()) {
                witness = new Witness(key, value.filter(json -> compares && json.length() <= WITNESS_BYTES_MAX), to);
            }
        });
        witnessDefinition = target.definition();
    }

    private static Incarnations incarnations(Session session, TargetTable target) throws SQLException {
        TableName table = target.info().name();
        return Incarnations.of(
                session.dialect().incarnation(session, table),
                session.dialect().incarnation(session, table.sibling(Bookmark.TABLE)));
    }
}
