package io.ratiskv.sync.internal.capture;

import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.row.RowKeys;
import io.ratiskv.sync.internal.row.RowValues;
import io.ratiskv.sync.internal.settings.CaptureSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Digests;
import io.ratiskv.sync.internal.sql.Incarnation;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableInfo;
import io.ratiskv.sync.internal.sql.Triggers;
import io.ratiskv.sync.internal.state.OwnTables;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a capture needs to know of its table, as read from the catalog at one time.
 *
 * @param triggers empty for a capture without triggers
 * @param layout like {@link #definition}, for what names and types do not show: a column that has replaced another, the
 *     values of an enum, and a table or change table that has been rebuilt
 */
public record CapturePlan(
        TableInfo info,
        KeyedTable source,
        ChangeTable changes,
        Optional<Triggers> triggers,
        Incarnation incarnation,
        String layout) {
    private static final int DEFINITION_DIGITS = 32;

    public static CapturePlan read(Database database, CaptureSettings capture) throws SQLException {
        return database.transaction(session -> read(session, capture));
    }

    /** @throws JobBlockedException with all reasons why the table cannot be captured */
    public static CapturePlan read(Session session, CaptureSettings capture) throws SQLException {
        Dialect dialect = session.dialect();
        // In this order, a table that is replaced meanwhile counts as replaced later, and is not mistaken for this one.
        Incarnation incarnation = dialect.incarnation(session, capture.table().resolve(session));
        TableInfo info = capture.table().describe(session);
        List<String> problems = new ArrayList<>(info.defects());
        problems.addAll(RowKeys.defects(dialect, info));
        RowValues values = RowValues.select(dialect, info, capture.columns(), false, problems);
        if (capture.usesTriggers() && capture.repairInterval().isZero()) {
            for (String way : info.unobserved()) {
                problems.add("rows of table " + info.name() + " can change without firing a trigger, by " + way
                        + "; set repair-every, so that such changes are found later");
            }
        }
        JobBlockedException.throwIfAny(problems);
        RowKeys keys = new RowKeys(capture.prefix(), info.key());
        ChangeTable changes = new ChangeTable(ChangeTable.of(capture.name(), info.name()), keys);
        return new CapturePlan(
                info,
                new KeyedTable(info.name(), keys, values),
                changes,
                capture.usesTriggers()
                        ? Optional.of(dialect.triggers(
                                session, capture.name(), info, changes.table().name()))
                        : Optional.empty(),
                incarnation,
                Digests.of(
                        dialect.layout(session, info.name()).toString()
                                + incarnation
                                + dialect.incarnation(session, changes.table().name()),
                        DEFINITION_DIGITS));
    }

    boolean isOfCurrentTable(Session session) throws SQLException {
        return session.dialect().incarnation(session, info.name()).equals(incarnation);
    }

    boolean lacksTriggers() {
        return triggers.filter(found -> !found.installed()).isPresent();
    }

    /** Changes whenever the keys in the store may have become wrong without a change record. */
    String definition() {
        return Digests.of(
                info.name()
                        + source.keys().prefix()
                        + source.keys().names()
                        + source.values().definition()
                        + triggers.map(Triggers::stamp).orElse(""),
                DEFINITION_DIGITS);
    }

    String missingTriggers(String obstacle) {
        return "the triggers of table " + info.name()
                + " are missing or disabled, or were made for another key or database, so its changes are not"
                + " recorded, and " + obstacle + "; "
                + OwnTables.RUN_DDL + ". The capture then repairs its keys";
    }
}
