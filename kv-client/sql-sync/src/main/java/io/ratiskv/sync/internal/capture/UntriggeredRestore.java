package io.ratiskv.sync.internal.capture;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.QuietPeriod;
import io.ratiskv.sync.internal.relay.Holds;
import io.ratiskv.sync.internal.sql.Database;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps a capture without triggers from deleting the keys of rows that a restore has yet to load. A table that was merely
 * rebuilt still has a row or a change record for each key. One thread uses an instance.
 */
final class UntriggeredRestore {
    private final KvClient db;
    private final Database database;
    private final String job;
    private final QuietPeriod quiet = new QuietPeriod(Duration.ofMinutes(1), System::nanoTime);

    UntriggeredRestore(KvClient db, Database database, String job) {
        this.db = db;
        this.database = database;
        this.job = job;
    }

    /** @throws JobBlockedException if a restore may be loading the table */
    void requireNone(CapturePlan plan, Optional<SeenTable> seen) throws SQLException {
        if (plan.triggers().isPresent()
                || seen.isEmpty()
                || seen.get().created().equals(plan.incarnation().created())) {
            quiet.reset();
            return;
        }
        long keys = db.range(Range.prefix(plan.source().keys().prefix()).withCountOnly())
                .count()
                .orElseThrow();
        long rows = database.transaction(session -> session.number(
                "SELECT COUNT(*) FROM " + session.name(plan.info().name())));
        long records = database.transaction(session -> plan.changes().table().count(session, Holds.Filter.ALL));
        if (rows + records < keys && (rows == 0 || !quiet.hasPassed(rows))) {
            throw new JobBlockedException(
                            "table " + plan.info().name() + " has been replaced, and has fewer rows than its"
                                    + " prefix has keys. If a restore is in progress, the capture continues after it. Otherwise run"
                                    + " 'kvctl sync resume FILE " + job + " --send'. The capture then repairs its keys")
                    .offering(Remedy.SEND);
        }
    }
}
