package io.ratiskv.sync.internal.set.follow;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.row.RowValues;
import io.ratiskv.sync.internal.set.copy.ColumnMapping;
import io.ratiskv.sync.internal.set.copy.CopiedTable;
import io.ratiskv.sync.internal.set.copy.CopyPlan;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Moves the tables of a set's target from one committed state of the source to another, within the caller's
 * transaction. Both states satisfy the source's constraints, but the states between single statements need not, so the
 * subclasses avoid those or suspend the checks. An instance is used once.
 */
abstract sealed class CopyWriter permits PostgresCopyWriter, MysqlCopyWriter {
    /** The edits that are held in memory. The same amount again can be held for updates that conflict. */
    static final long MEMORY_BYTES_MAX = 16 * 1024 * 1024;

    /** The limit for one statement of a large step, or of one that is repeated after a failure. */
    private static final Duration LARGE_STATEMENT_MAX = Duration.ofHours(1);

    /** The search for an order of conflicting updates can take quadratic time. */
    private static final Duration ORDERING_MAX = Duration.ofSeconds(30);

    /** Well within {@link Dialect#IDLE_TIMEOUT_SECONDS}. */
    private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(1);

    final Session session;
    final CopyPlan plan;
    private final Ticker keepAlive = new Ticker(KEEP_ALIVE_INTERVAL);
    private final Map<Bytes, RowEdit> edits = new LinkedHashMap<>();
    private final Set<CopiedTable> examined = new HashSet<>();
    private long bytes;
    private boolean isLarge;

    /** Receives the chunks of a {@link RowsToWrite}. */
    @FunctionalInterface
    interface ChunkAction {
        void run(CopiedTable table, Map<Bytes, Optional<Bytes>> rows) throws SQLException;
    }

    CopyWriter(Session session, CopyPlan plan) {
        this.session = session;
        this.plan = plan;
        keepAlive.restart();
    }

    /**
     * Writes the rows, and verifies that the tables hold exactly what was written.
     *
     * @throws JobBlockedException if a value does not fit or a constraint objects; the transaction must be rolled back
     */
    static void write(Session session, CopyPlan plan, RowsToWrite rows) throws SQLException {
        (SetDialect.of(session.dialect()).isPostgres()
                        ? new PostgresCopyWriter(session, plan)
                        : new MysqlCopyWriter(session, plan))
                .write(rows);
    }

    /** Raises the timeouts for the rest of the transaction. */
    static void allowLongStatements(Session session) throws SQLException {
        session.connection().setNetworkTimeout(Runnable::run, (int) LARGE_STATEMENT_MAX.toMillis());
        if (SetDialect.of(session.dialect()).isPostgres()) {
            session.execute("SET LOCAL statement_timeout = " + LARGE_STATEMENT_MAX.toMillis());
        }
    }

    /** Explains the database's rejection of a transaction. */
    static JobBlockedException rejected(SQLException cause) {
        return new JobBlockedException(
                "the target rejects a state of the source: " + Dialect.message(cause) + ". It keeps its last consistent"
                        + " state. If only the target has this constraint or type, remove or widen it, or correct the"
                        + " source's rows; the follower then continues" + CopyPlan.regeneration("JOB"),
                cause);
    }

    void write(RowsToWrite rows) throws SQLException {
        forEach(rows, (table, chunk) -> RowEdit.find(session, table, chunk, this::add));
        if (!isLarge && edits.isEmpty()) {
            return;
        }
        finish(List.copyOf(edits.values()), rows);
        Map<CopiedTable, Map<Bytes, Optional<Bytes>>> written = new LinkedHashMap<>();
        edits.forEach((key, edit) -> written.computeIfAbsent(edit.table(), table -> new LinkedHashMap<>())
                .put(key, edit.value()));
        forEach(isLarge ? rows : RowsToWrite.of(written), this::verify);
    }

    private void add(List<RowEdit> some) throws SQLException {
        for (RowEdit edit : some) {
            if (examined.add(edit.table())) {
                edit.table().requireSameTable(session);
            }
            edits.put(edit.key(), edit);
            bytes += edit.bytes();
        }
        if (bytes > MEMORY_BYTES_MAX) {
            if (!isLarge) {
                isLarge = true;
                allowLongStatements(session);
            }
            spill(List.copyOf(edits.values()));
            edits.clear();
            bytes = 0;
        }
    }

    /** Takes edits that no longer fit into memory. Later calls can repeat some of them. */
    abstract void spill(List<RowEdit> some) throws SQLException;

    /** Completes the writing. */
    abstract void finish(List<RowEdit> rest, RowsToWrite all) throws SQLException;

    /** Returns whether edits were {@linkplain #spill spilled}. */
    final boolean isLarge() {
        return isLarge;
    }

    /** Even in strict mode, databases round numbers and times, and drop or add trailing spaces, without an error. */
    void verify(CopiedTable table, Map<Bytes, Optional<Bytes>> rows) throws SQLException {
        RowEdit.find(session, table, rows, remaining -> {
            RowEdit edit = remaining.get(0);
            throw table.blocked(
                    edit.key(),
                    switch (edit.type()) {
                        case DELETE -> "a trigger or rule prevents the deletion of its row";
                        case INSERT ->
                            "the key " + table.rows().keys().names()
                                    + " cannot hold it exactly, or a trigger prevents the insertion of its row";
                        case UPDATE, UNIQUE_UPDATE -> misstored(edit);
                    });
        });
    }

    private static String misstored(RowEdit edit) {
        CopiedTable table = edit.table();
        List<Object> fields = table.fields(edit.value().orElseThrow());
        ColumnMapping mapping = table.different(new KeyedTable.Row(edit.before(), false), fields)
                .get(0);
        return String.valueOf(RowValues.misfit(
                        mapping.target(),
                        "the database stores another value, by rounding, padding or a trigger"
                                + mapping.remedy(fields.get(table.mappings().indexOf(mapping))))
                .getMessage());
    }

    final void forEach(RowsToWrite rows, ChunkAction action) throws SQLException {
        rows.deliver(new RowsToWrite.Visitor() {
            @Override
            public void chunk(CopiedTable table, Map<Bytes, Optional<Bytes>> chunk) throws SQLException {
                action.run(table, chunk);
            }

            @Override
            public void stillReading() throws SQLException {
                if (keepAlive.isDue()) {
                    session.any("SELECT 1");
                }
            }
        });
    }

    /** Runs the action, or undoes it and returns the error if it violates a constraint. */
    final Optional<SQLException> attempt(Database.Action action) throws SQLException {
        session.execute("SAVEPOINT kv_attempt");
        Optional<SQLException> violation = Optional.empty();
        try {
            action.run(session);
        } catch (SQLException e) {
            if (!String.valueOf(e.getSQLState()).startsWith("23")) {
                throw e;
            }
            session.execute("ROLLBACK TO SAVEPOINT kv_attempt");
            violation = Optional.of(e);
        }
        session.execute("RELEASE SAVEPOINT kv_attempt");
        return violation;
    }

    /**
     * Lets the database find an order for updates of unique values, since only it knows their collations and
     * conditions.
     *
     * @return the updates for which there is none
     */
    final List<RowEdit> updateInAnyOrder(List<RowEdit> updates) throws SQLException {
        Ticker limit = new Ticker(ORDERING_MAX);
        limit.restart();
        List<RowEdit> pending = updates;
        while (!pending.isEmpty() && !limit.isDue()) {
            List<RowEdit> rejected = new ArrayList<>();
            for (RowEdit update : pending) {
                if (attempt(same -> RowEdit.run(same, List.of(update))).isPresent()) {
                    rejected.add(update);
                }
            }
            if (rejected.size() == pending.size()) {
                break;
            }
            // Values that were shifted by one succeed in the opposite order.
            Collections.reverse(rejected);
            pending = rejected;
        }
        return pending;
    }
}
