package io.ratiskv.sync.internal.set.follow;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.JobThreads;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.copy.CopiedTable;
import io.ratiskv.sync.internal.set.copy.CopyPlan;
import io.ratiskv.sync.internal.set.copy.CopyState;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Moves the copy of a set to a {@link Marker}. It does so only if the target's schema is still that of the plan after
 * the marker was received, so a position also vouches for the migrations of the target before it.
 *
 * @param progress receives the number of rows and keys of each compared chunk
 */
record CopyMover(KvClient db, Database database, FollowSetSettings follow, SetKeys keys, LongConsumer progress) {
    /** The wait for further changes within a transaction, whose locks delay migrations and the readers behind them. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(1);

    /** The sum of those waits. */
    private static final Duration WAITING_MAX = Duration.ofSeconds(5);

    /** The time until the marker, including that of writing. A capture that cannot keep up writes none. */
    private static final Duration AHEAD_MAX = Duration.ofSeconds(30);

    /** Usually enough for a pool to open a connection. */
    private static final int SPARE_WAIT_MILLIS = 250;

    /** Returns false if the changes do not lead from the copy's state to the marker. */
    boolean apply(CopyState copy, CopyPlan plan, StreamedChanges changes, Marker marker) throws SQLException {
        boolean isApplied = plan.fits(marker)
                && write(session -> {
                    CopyState.Row row = copy.lock(session);
                    if (row.revision() < changes.applied()
                            || !row.definition().equals(plan.definition())
                            || !row.source().equals(marker.position().source())) {
                        return false;
                    }
                    // If another process has applied an earlier marker, the latest values still give the right result.
                    return row.revision() >= marker.revision() || move(session, copy, row, plan, changes, marker);
                });
        if (isApplied) {
            changes.advance();
        }
        return isApplied;
    }

    /**
     * Writes the changes of a large step while they arrive, and commits them with their marker. It rolls back if the
     * marker is late or does not fit, if the pool has no connection to spare, or if the target rejects a part, as it does
     * a child before its parent. If it has taken changes by then, they are {@linkplain StreamedChanges#isPartial partial}.
     */
    void applyAhead(CopyState copy, CopyPlan plan, StreamedChanges changes) throws SQLException {
        try {
            if (write(session -> {
                boolean isMoved = writeAhead(session, copy, plan, changes);
                if (!isMoved) {
                    session.connection().rollback();
                }
                return isMoved;
            })) {
                changes.advance();
            }
        } catch (JobBlockedException e) {
            // Writing the whole step at once either avoids the rejection or reports it.
            System.getLogger("io.ratiskv.sync")
                    .log(Level.DEBUG, () -> "follower " + follow.name() + " waits for the rest of a large step", e);
        }
    }

    private boolean writeAhead(Session session, CopyState copy, CopyPlan plan, StreamedChanges changes)
            throws SQLException {
        CopyState.Row row = copy.lock(session);
        // After a lock timeout, this runs again without the changes that it has taken.
        if (changes.isPartial()
                || row.revision() != changes.applied()
                || !row.definition().equals(plan.definition())) {
            return false;
        }
        Ticker limit = new Ticker(AHEAD_MAX);
        Ticker silence = new Ticker(SILENCE_MAX);
        limit.restart();
        long waitedNanos = 0;
        while (changes.marker().isEmpty()) {
            // The capture may need a connection of the same pool to relay the rest.
            if (!hasSpareConnection()) {
                return false;
            }
            if (changes.awaitsMarker()) {
                CopyWriter.write(session, plan, changes.take());
                silence.restart();
            }
            if (silence.isDue() || waitedNanos > WAITING_MAX.toNanos() || limit.isDue()) {
                return false;
            }
            long start = System.nanoTime();
            changes.receive();
            waitedNanos += System.nanoTime() - start;
        }
        Marker marker = changes.marker().orElseThrow();
        if (!plan.fits(marker) || !row.source().equals(marker.position().source())) {
            return false;
        }
        // The commit checks the deferred constraints of all parts.
        CopyWriter.allowLongStatements(session);
        return move(session, copy, row, plan, changes, marker);
    }

    /**
     * Returns whether the pool lends a further connection promptly. A data source tells that only by lending one,
     * so another thread borrows and returns it.
     */
    private boolean hasSpareConnection() throws SQLException {
        FutureTask<Boolean> borrow = new FutureTask<>(() -> {
            follow.pool().getConnection().close();
            return true;
        });
        JobThreads.create(Thread.currentThread().getName() + "-spare", borrow).start();
        try {
            return borrow.get(SPARE_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            System.getLogger("io.ratiskv.sync").log(Level.DEBUG, "the pool has no connection to spare", e);
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLTransientException("interrupted while waiting for a connection", e);
        } finally {
            borrow.cancel(true);
        }
    }

    private static boolean move(
            Session session, CopyState copy, CopyState.Row row, CopyPlan plan, StreamedChanges changes, Marker marker)
            throws SQLException {
        if (row.number() > marker.position().number() || !plan.version().isCurrent(session)) {
            return false;
        }
        CopyWriter.write(session, plan, changes.rows());
        copy.move(session, marker, plan.definition());
        return true;
    }

    /** A deferred constraint objects only at the commit. */
    private <T> T write(Database.Work<T> work) throws SQLException {
        try {
            return database.transaction(work);
        } catch (SQLException e) {
            if (Dialect.isDataError(e)) {
                throw CopyWriter.rejected(e);
            }
            throw e;
        }
    }

    /** After a restore of the store, the latest marker can be older than the copy, which must not go back. */
    boolean isUsable(CopyState.Row row, Marker marker) {
        return (!row.source().equals(marker.position().source())
                        || marker.position().number() >= row.number())
                && Marker.at(db, keys, marker.revision()).isPresent();
    }

    /**
     * Does most of the first load in small transactions, parents first, so that its progress survives a failure. It
     * stops at the first rejection, which the single transaction that follows either avoids or reports.
     */
    void preload(CopyState copy, CopyPlan plan, Marker marker) throws SQLException {
        try {
            for (List<CopiedTable> group : plan.parentsFirst()) {
                RowsToWrite rows = RowsToWrite.differences(db, database, group, marker.revision(), progress);
                TableName first = group.get(0).name();
                if (group.size() > 1
                        || plan.foreignKeys().stream()
                                .anyMatch(key -> key.child().equals(first)
                                        && key.parent().equals(first))) {
                    preload(copy, plan, rows);
                    continue;
                }
                rows.deliver(new RowsToWrite.Visitor() {
                    @Override
                    public void chunk(CopiedTable table, Map<Bytes, Optional<Bytes>> chunk) throws SQLException {
                        preload(copy, plan, RowsToWrite.of(Map.of(table, chunk)));
                    }

                    @Override
                    public void stillReading() {
                        // No transaction is open.
                    }
                });
            }
        } catch (JobBlockedException e) {
            System.getLogger("io.ratiskv.sync")
                    .log(Level.DEBUG, () -> "follower " + follow.name() + " loads the rest in one transaction", e);
        }
    }

    private void preload(CopyState copy, CopyPlan plan, RowsToWrite rows) throws SQLException {
        write(session -> {
            if (copy.lock(session).revision() != 0) {
                throw new JobBlockedException("another process has finished the load");
            }
            CopyWriter.allowLongStatements(session);
            CopyWriter.write(session, plan, rows);
            return true;
        });
    }

    /**
     * The marker is read while the copy is locked, so another process cannot have passed it.
     *
     * @param wrong the folders of tables to compare, even if the history has their changes
     * @return the marker that the copy equals; empty if the set or the copy has just changed
     */
    Optional<Marker> moveToLatest(
            CopyState copy, CopyPlan plan, FilledTables owned, Set<String> wrong, Runnable onComparison)
            throws SQLException {
        return write(session -> {
            CopyState.Row row = copy.lock(session);
            Optional<Marker> latest = Marker.latest(db, keys).filter(found -> plan.fits(found) && isUsable(row, found));
            if (latest.isEmpty() || !plan.version().isCurrent(session)) {
                return Optional.empty();
            }
            Marker marker = latest.get();
            boolean hasHistory = row.revision() > 0
                    && row.revision() <= marker.revision()
                    && Marker.at(db, keys, row.revision()).filter(row::isAt).isPresent();
            Set<CopiedTable> compared = new LinkedHashSet<>(
                    hasHistory
                            ? owned.changed(plan, row.definition())
                            : plan.tables().values());
            wrong.stream()
                    .flatMap(folder -> Stream.ofNullable(plan.tables().get(folder)))
                    .forEach(compared::add);
            if (compared.isEmpty() && row.isAt(marker) && row.definition().equals(plan.definition())) {
                return latest;
            }
            if (!compared.isEmpty()) {
                onComparison.run();
            }
            requireOverwritable(session, compared);
            CopyWriter.allowLongStatements(session);
            Map<String, CopiedTable> replayed = new HashMap<>(plan.tables());
            replayed.values().removeAll(compared);
            RowsToWrite rows = RowsToWrite.differences(db, database, compared, marker.revision(), progress);
            CopyWriter.write(
                    session,
                    plan,
                    replayed.isEmpty() || row.isAt(marker)
                            ? rows
                            : RowsToWrite.history(db, follow.name(), keys, replayed, row.revision(), marker)
                                    .followedBy(rows));
            copy.move(session, marker, plan.definition());
            return latest;
        });
    }

    private static void requireOverwritable(Session session, Collection<CopiedTable> tables) throws SQLException {
        for (CopiedTable table : tables) {
            JobBlockedException.throwIfAny(
                    session.dialect().overwriteDefects(session, table.name(), table.otherColumns()));
        }
    }
}
