package io.ratiskv.sync.internal.set.follow;

import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.follow.prefix.FollowerVerification;
import io.ratiskv.sync.internal.job.PublishedStatus;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.set.capture.SetCaptureSetup;
import io.ratiskv.sync.internal.set.copy.CopiedTable;
import io.ratiskv.sync.internal.set.copy.CopyFit;
import io.ratiskv.sync.internal.set.copy.CopyPlan;
import io.ratiskv.sync.internal.set.copy.CopyState;
import io.ratiskv.sync.internal.settings.CaptureSetSettings;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.settings.JobSettings;
import io.ratiskv.sync.internal.settings.TableSelection;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import io.ratiskv.sync.internal.verify.TableComparison;
import io.ratiskv.sync.internal.verify.Verification;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Answers {@code check}, {@code ddl} and {@code verify} for the follower of a set. It changes nothing. */
public record CopyInspection(KvClient db, Database database, FollowSetSettings follow, SetKeys keys) {
    /** A row is in flight if it equals the store at the copy's marker. */
    Verification verification(CopyState copy, CopyPlan plan, CopiedTable table) {
        TableComparison comparison = table.comparison(db, database);
        return new Verification(
                comparison,
                follow.name(),
                session -> {
                    CopyState.Row row = copy.read(session);
                    return new Bookmark.State(row.revision(), row.definition(), 0, 0, row.sinceMoved(), 0);
                },
                (session, at) -> FollowerVerification.backlog(comparison, at, plan.definition()));
    }

    Differences verify(List<JobSettings> own, LongConsumer compared) throws SQLException {
        CopyState copy = database.autoCommit(session -> CopyState.of(session, follow));
        CopyState.Row row = database.transaction(copy::findIfCreated)
                .orElseThrow(
                        () -> new JobBlockedException("follower " + follow.name() + " has never run; start it first"));
        Map<String, SourceTable> sources = SourceTable.readAll(db, keys, 0);
        if (sources.isEmpty()) {
            return new Differences(0, 0, 0, List.of(), Optional.of(noMarker()), List.of());
        }
        Optional<Marker> latest = Marker.latest(db, keys);
        FilledTables owned = FilledTables.read(db, follow.name()).upgraded(keys, sources);
        CopyPlan plan = plan(sources, latest.map(Marker::omissions).orElse(List.of()), owned, own);
        String obstacle = row.revision() == 0 ? "the follower has not finished a load" : row.problem();
        if (obstacle.isEmpty() && !plan.awaited().isEmpty()) {
            obstacle = waitingFor(plan);
        }
        return Verification.runAll(
                plan.tables().values().stream()
                        .map(table -> verification(copy, plan, table))
                        .toList(),
                obstacle,
                plan.notes(),
                compared);
    }

    /** Without the store, the tables are not known, so the grants cover only those that the job names. */
    public static List<String> ddl(FollowSetSettings follow) throws SQLException {
        return new Database(follow.pool()).transaction(session -> {
            CopyState copy = CopyState.of(session, follow);
            List<String> statements = new ArrayList<>(List.of(
                    copy.createTable(session.dialect()),
                    session.grantStatement(String.join(", ", CopyState.PRIVILEGES), copy.table())));
            statements.addAll(SetDialect.of(session.dialect())
                    .followerGrants(session, copy.table().schema()));
            Set<String> existing = new SchemaCatalog(follow.schema()).refresh(session);
            for (String name : follow.tables().included()) {
                String target = TableSelection.setting(follow.targets(), name).orElse(name);
                statements.add(session.grantStatement(
                        "SELECT, INSERT, UPDATE, DELETE",
                        copy.table()
                                .sibling(TableSelection.find(existing, target).orElse(target))));
            }
            return statements;
        });
    }

    /**
     * Returns the tables of a follower's source: from its database if its capture is given, and else from the store.
     */
    public static Map<String, SourceTable> sourcesOf(
            FollowSetSettings follow, List<JobSettings> others, Supplier<Kv> store) throws SQLException {
        for (JobSettings other : others) {
            if (other instanceof CaptureSetSettings capture && capture.name().equals(follow.source())) {
                if (!capture.prefix().equals(follow.prefix())) {
                    throw new JobBlockedException("capture " + capture.name() + " has the prefix " + capture.prefix()
                            + ", but follower " + follow.name() + " reads " + follow.prefix()
                            + "; give both the same");
                }
                return SetCaptureSetup.describe(capture);
            }
        }
        Kv db = store.get();
        SetKeys keys = new SetKeys(follow.prefix());
        Map<String, SourceTable> sources = SourceTable.readAll(db, keys, 0);
        Marker.latest(db, keys).stream()
                .flatMap(marker -> marker.omissions().stream())
                .filter(Omission::isTableGone)
                .forEach(omission -> sources.remove(omission.table()));
        return sources;
    }

    /** Earlier releases have not recorded their set, so their followers are recognized by the names of their tables. */
    public static List<String> followersOf(Kv db, CaptureSetSettings set) {
        SetKeys keys = new SetKeys(set.prefix());
        Set<String> tables = SourceTable.readAll(db, keys, 0).keySet();
        List<String> followers = new ArrayList<>();
        for (String job : PublishedStatus.jobsWith(db, JobKeys::followerKey)) {
            try {
                if (FilledTables.read(db, job).tables().entrySet().stream()
                        .anyMatch(table -> table.getValue().folder().isEmpty()
                                ? tables.contains(table.getKey())
                                : table.getValue().folder().equals(keys.folder(table.getKey())))) {
                    followers.add(job);
                }
            } catch (JobBlockedException e) {
                System.getLogger("io.ratiskv.sync").log(Level.DEBUG, () -> job + " follows no set", e);
            }
        }
        return followers;
    }

    void check(SetupChecks checks) throws SQLException {
        checks.ownKeys(follow.name());
        checks.permitted(follow.name(), "read on the prefix " + keys.prefix(), Range.prefix(keys.prefix()));
        if (!checks.problems().isEmpty()) {
            return;
        }
        CopyState copy = database.autoCommit(session -> CopyState.of(session, follow));
        checks.ownTable(copy.table(), follow.createsTables(), "revision", CopyState.PRIVILEGES);
        Map<String, SourceTable> sources = sourcesOf(follow, checks.others(), () -> db);
        if (sources.isEmpty()) {
            throw new JobBlockedException("the prefix " + keys.prefix() + " has no tables: capture " + follow.source()
                    + " has never run, or has another name or prefix; start it, or check both jobs together");
        }
        FilledTables owned = FilledTables.read(db, follow.name()).upgraded(keys, sources);
        Optional<Marker> latest = Marker.latest(db, keys);
        CopyPlan plan = plan(sources, latest.map(Marker::omissions).orElse(List.of()), owned, checks.others());
        plan.notes().forEach(checks::note);
        for (CopiedTable table : plan.tables().values()) {
            checks.privileges(
                    table.name(),
                    table.columns().stream().map(Column::name).toList(),
                    "SELECT",
                    "INSERT",
                    "UPDATE",
                    "DELETE");
        }
        database.update(session -> CopyFit.check(session, plan, checks));
        if (checks.problems().isEmpty()) {
            CopyOwnership ownership = new CopyOwnership(db, database, follow, keys);
            StoreCalls.requireUnusedName(db, follow.name());
            Optional<CopyState.Row> row = database.transaction(copy::findIfCreated);
            ownership.requireAnchor(row);
            row.ifPresent(found -> latest.ifPresent(marker -> ownership.requireSameSource(found, marker)));
            ownership.requireNoForeignRows(plan, owned, CopyOwnership.unowned(plan, owned, row), row, latest);
        }
    }

    String noMarker() {
        return "the prefix " + keys.prefix() + " has no consistent state yet: capture " + follow.source()
                + " is loading or has never run, or has another name or prefix";
    }

    String waitingFor(CopyPlan plan) {
        return "the follower waits for capture " + follow.source() + ": "
                + plan.awaited().get(0).reason();
    }

    private CopyPlan plan(
            Map<String, SourceTable> sources, List<Omission> omissions, FilledTables owned, List<JobSettings> own)
            throws SQLException {
        AcceptedLosses accepted = AcceptedLosses.read(db, follow.name()).withExclusions(follow, own, owned, sources);
        return database.transaction(session -> CopyPlan.read(
                session, follow, new SchemaCatalog(follow.schema()), sources, omissions, owned.past(keys, accepted)));
    }
}
