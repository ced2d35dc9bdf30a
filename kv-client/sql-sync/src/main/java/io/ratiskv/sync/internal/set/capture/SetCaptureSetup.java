package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.client.Delete;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.relay.BookmarkCheck;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.PositionTable;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.CaptureSetSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.SetTrigger;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.Bookmark;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells what the capture of a set would publish, and which tables, triggers and privileges it needs. */
public final class SetCaptureSetup {
    private SetCaptureSetup() {}

    /** Returns the tables as the capture would publish them, by name. Does not call the store. */
    public static Map<String, SourceTable> describe(CaptureSetSettings set) throws SQLException {
        return new Database(set.pool())
                .transaction(session -> planAlone(session, set).descriptions(Map.of()));
    }

    private static SetPlan planAlone(Session session, CaptureSetSettings set) throws SQLException {
        SchemaCatalog catalog = new SchemaCatalog(set.schema());
        catalog.refresh(session);
        // Without the store, the triggers tell which tables a capture that has run knows.
        Set<String> known =
                SetDialect.of(session.dialect())
                        .installedTriggers(session, set.name(), catalog.schema())
                        .values()
                        .stream()
                        .map(SetTrigger.Found::table)
                        .collect(Collectors.toSet());
        return SetPlan.read(session, set, catalog, known, Map.of(), false);
    }

    public static List<String> ddl(CaptureSetSettings set) throws SQLException {
        return new Database(set.pool()).transaction(session -> {
            SetPlan plan = planAlone(session, set);
            RelayTable changes = plan.changes().table();
            List<String> statements = new ArrayList<>(Bookmark.ddl(session, changes.name()));
            statements.add(plan.changes().createTable(session.dialect()));
            statements.addAll(changes.grants(session));
            statements.add(plan.positions().createTable(session.dialect()));
            statements.add(session.grantStatement(
                    String.join(", ", PositionTable.PRIVILEGES),
                    plan.positions().table()));
            for (CapturedTable table : plan.tables().values()) {
                statements.add(session.grantStatement(
                        session.dialect().capturePrivileges(), table.info().name()));
            }
            plan.triggers().forEach(trigger -> statements.addAll(plan.statements(trigger)));
            plan.obsoleteTriggers().forEach(trigger -> statements.add(trigger.drop()));
            return statements;
        });
    }

    static void check(KvClient db, CaptureSetSettings set, SetInstallation installation, SetupChecks checks)
            throws SQLException {
        SetKeys keys = new SetKeys(set.prefix());
        String job = set.name();
        boolean creates = set.createsTables();
        checks.ownKeys(job);
        checks.permitted(job, "read on the prefix " + keys.prefix(), Range.prefix(keys.prefix()));
        checks.permitted(job, "write on the prefix " + keys.prefix(), Delete.prefix(keys.prefix()));
        boolean isPermitted = checks.problems().isEmpty();
        Map<String, SourceTable> known = isPermitted ? SourceTable.readAll(db, keys, 0) : Map.of();
        SetPlan plan = installation.plan(known);
        plan.notes().forEach(checks::note);
        plan.storageNote().ifPresent(checks::note);
        TableName changes = plan.changes().table().name();
        checks.ownTable(changes, creates, "new_key", RelayTable.PRIVILEGES);
        checks.ownTable(plan.positions().table(), creates, "number", PositionTable.PRIVILEGES);
        BookmarkCheck.run(checks, job, changes, creates);
        for (CapturedTable table : plan.tables().values()) {
            checks.privileges(
                    table.info().name(),
                    table.rows().values().columns().stream().map(Column::name).toList(),
                    "SELECT");
        }
        List<Omission> required = new ArrayList<>();
        for (Omission omission : installation.omissions(plan, known)) {
            boolean isNew = !known.isEmpty()
                    && !known.containsKey(omission.table())
                    && set.tables().included().isEmpty();
            if (isNew || omission.cause() == Omission.Cause.GONE) {
                checks.note(omission.reason());
            } else {
                required.add(omission);
            }
        }
        SetInstallation.summary(required.stream()).forEach(checks::add);
        if (isPermitted) {
            installation.requireEmptyPrefixIfNew();
        }
    }
}
