package io.ratiskv.sync.internal.capture;

import io.ratiskv.client.KvClient;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.settings.CaptureSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Triggers;
import io.ratiskv.sync.internal.state.OwnTables;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Creates the triggers of a capture, and replaces outdated ones, if it may. One thread calls its methods. */
final class CaptureTriggers {
    /** An attempt can hold up the application's writes for a second, and the outdated triggers do work. */
    private static final Duration REPLACEMENT_INTERVAL = Duration.ofMinutes(10);

    private static final System.Logger LOG = System.getLogger("io.ratiskv.sync");

    /**
     * @param plan as it is after the changes
     * @param problem why changes are not recorded; empty if they are
     * @param notes why outdated triggers stay
     */
    record Outcome(CapturePlan plan, String problem, List<String> notes) {}

    private final KvClient db;
    private final Database database;
    private final CaptureSettings capture;
    private final Ticker replacement = new Ticker(REPLACEMENT_INTERVAL);
    private String replacementFailure = "replacing them had no effect";
    private boolean hasLoggedStatements;

    CaptureTriggers(KvClient db, Database database, CaptureSettings capture) {
        this.db = db;
        this.database = database;
        this.capture = capture;
    }

    /**
     * A dump creates a table's triggers after its rows, and fails if they exist. Until then, rows that are missing may
     * merely not have been loaded.
     *
     * @throws JobBlockedException if a restore may be loading the table
     */
    void requireNoRestore(CapturePlan plan, Optional<SeenTable> seen, CapturedColumns columns) throws SQLException {
        if (mayBeRestoring(plan, seen)) {
            // The remedy below would also accept the loss of a column.
            columns.requireKept(plan);
            String resume =
                    obstacle(plan).isPresent() ? "" : "run 'kvctl sync resume FILE " + capture.name() + " --send', or ";
            throw new JobBlockedException("table " + plan.info().name()
                            + " has been replaced or rebuilt, and its triggers"
                            + " are missing. If a restore is in progress, the capture continues once that has created them."
                            + " Otherwise " + resume + OwnTables.RUN_DDL + ". The capture then repairs its keys")
                    .offering(resume.isEmpty() ? Remedy.NONE : Remedy.SEND);
        }
    }

    static boolean mayBeRestoring(CapturePlan plan, Optional<SeenTable> seen) {
        return plan.triggers().filter(Triggers::isAbsent).isPresent()
                && seen.filter(table ->
                                !table.created().equals(plan.incarnation().created()))
                        .isPresent();
    }

    Outcome ensure(CapturePlan plan) throws SQLException {
        if (plan.lacksTriggers()) {
            return create(plan);
        }
        Optional<Triggers.Drawback> drawback = plan.triggers().flatMap(Triggers::drawback);
        return drawback.isPresent() ? replace(plan, drawback.get()) : new Outcome(plan, "", List.of());
    }

    private Outcome create(CapturePlan plan) throws SQLException {
        Optional<String> obstacle = obstacle(plan);
        CapturePlan current = plan;
        if (obstacle.isEmpty()) {
            JobBlockedException.throwIfAny(missingPrivileges(plan));
            requireSameTable(plan);
            obstacle = define(plan, plan.triggers().orElseThrow().statements());
            // Another process may have created them meanwhile.
            current = CapturePlan.read(database, capture);
        }
        return outcome(current, obstacle.orElse("creating them had no effect"));
    }

    /** A restore may have replaced the table while the plan was read. */
    private void requireSameTable(CapturePlan plan) throws SQLException {
        if (!database.transaction(plan::isOfCurrentTable)) {
            throw new SQLTransientException("table " + plan.info().name() + " has just been replaced");
        }
    }

    private Outcome replace(CapturePlan plan, Triggers.Drawback drawback) throws SQLException {
        Optional<String> obstacle = replacementObstacle(plan, drawback);
        if (obstacle.isPresent()) {
            logStatements(plan, drawback);
            return outcome(plan, obstacle.get());
        }
        if (!replacement.isDue()) {
            return outcome(plan, replacementFailure);
        }
        Optional<String> failure = define(plan, drawback.remedy());
        if (failure.isPresent()) {
            replacementFailure = failure.get();
            logStatements(plan, drawback);
        } else {
            replacement.expire();
        }
        return outcome(CapturePlan.read(database, capture), replacementFailure);
    }

    private Optional<String> replacementObstacle(CapturePlan plan, Triggers.Drawback drawback) throws SQLException {
        if (drawback.remedy().isEmpty()) {
            return Optional.of("the primary key has not changed yet");
        }
        Optional<String> obstacle = obstacle(plan);
        return obstacle.isPresent()
                ? obstacle
                : missingPrivileges(plan).stream().findFirst();
    }

    private void logStatements(CapturePlan plan, Triggers.Drawback drawback) {
        if (!hasLoggedStatements && !drawback.remedy().isEmpty()) {
            hasLoggedStatements = true;
            LOG.log(
                    Level.WARNING,
                    "job {0}: the triggers of table {1} {2}. The job has not replaced them; see its status."
                            + " These statements do:\n{3};",
                    capture.name(),
                    plan.info().name(),
                    drawback.description(),
                    String.join(";\n", drawback.remedy()));
        }
    }

    private static Outcome outcome(CapturePlan plan, String obstacle) {
        return plan.lacksTriggers()
                ? new Outcome(plan, plan.missingTriggers(obstacle), List.of())
                : new Outcome(plan, "", notes(plan, obstacle));
    }

    private static List<String> notes(CapturePlan plan, String obstacle) {
        return plan.triggers().flatMap(Triggers::drawback).stream()
                .map(drawback -> "the triggers of table " + plan.info().name() + " " + drawback.description()
                        + ". The job does not replace them, because " + obstacle + "; if that lasts, "
                        + OwnTables.RUN_DDL)
                .toList();
    }

    /** Returns the reason if the statements fail. */
    private Optional<String> define(CapturePlan plan, List<String> statements) {
        try {
            database.define(statements);
            LOG.log(
                    Level.INFO,
                    "job {0} has created its triggers on table {1}",
                    capture.name(),
                    plan.info().name());
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of("creating them failed: " + Dialect.message(e));
        }
    }

    void check(CapturePlan plan, SetupChecks checks) throws SQLException {
        Optional<Triggers.Drawback> drawback = plan.triggers().flatMap(Triggers::drawback);
        if (plan.lacksTriggers()) {
            obstacle(plan).ifPresent(obstacle -> checks.add(plan.missingTriggers(obstacle)));
        } else if (drawback.isPresent() && checks.problems().isEmpty()) {
            replacementObstacle(plan, drawback.get())
                    .ifPresent(obstacle -> notes(plan, obstacle).forEach(checks::note));
        }
    }

    private Optional<String> obstacle(CapturePlan plan) throws SQLException {
        return capture.createsTables()
                ? database.autoCommit(session -> session.dialect()
                        .cannotCreateTriggers(session, plan.info().name()))
                : Optional.of(OwnTables.CREATION_OFF);
    }

    /** Triggers run with their creator's privileges. Without these, they would fail the application's writes. */
    private List<String> missingPrivileges(CapturePlan plan) throws SQLException {
        SetupChecks checks = new SetupChecks(db, database);
        checks.privileges(plan.changes().table().name(), List.of("id", "old_key", "new_key"), "INSERT");
        checks.privileges(
                plan.info().name(), plan.info().key().stream().map(Column::name).toList(), "SELECT");
        return checks.problems();
    }
}
