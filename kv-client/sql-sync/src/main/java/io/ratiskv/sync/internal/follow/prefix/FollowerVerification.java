package io.ratiskv.sync.internal.follow.prefix;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.capture.SourceLookup;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import io.ratiskv.sync.internal.verify.TableComparison;
import io.ratiskv.sync.internal.verify.Verification;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/** Tells how a follower's table differs from its prefix. A row is in flight if it equals the store at the bookmark. */
public final class FollowerVerification {
    /** {@link TargetTable#difference} or {@link TargetTable#damage}. */
    private interface Check {
        Optional<String> apply(KeyedTable.Row row, Bytes value, TargetTable.Notations notations);
    }

    /** Compares texts first, and asks the database only about the fields that may be in another notation. */
    private record ByValue(Database database, TargetTable target, Check check, TargetTable.Notations notations)
            implements TableComparison.Rule {
        @Override
        public Optional<String> difference(Bytes key, KeyedTable.Row row, Bytes value) {
            return check.apply(row, value, notations);
        }

        @Override
        public TableComparison.Rule refine(List<TableComparison.Pair> differing) throws SQLException {
            List<Session.Value> undecided = differing.stream()
                    .flatMap(pair -> target.undecided(pair.row(), pair.value()).stream())
                    .toList();
            return undecided.isEmpty()
                    ? this
                    : new ByValue(database, target, check, target.notations(database, undecided));
        }
    }

    private FollowerVerification() {}

    static TableComparison comparison(KvClient db, Database database, TargetTable target) {
        return new TableComparison(
                db,
                database,
                target.rows(),
                target.info().key(),
                new ByValue(database, target, target::difference, TargetTable.Notations.NONE));
    }

    static TableComparison continuous(KvClient db, Database database, TargetTable target) {
        return new TableComparison(
                db,
                database,
                target.rows(),
                target.info().key(),
                new ByValue(database, target, target::damage, TargetTable.Notations.NONE));
    }

    static Differences run(KvClient db, Database database, String job, TargetTable target, LongConsumer progress)
            throws SQLException {
        Bookmark bookmark = database.transaction(session ->
                        Bookmark.findIfCreated(session, job, target.info().name()))
                .orElseThrow(() -> new JobBlockedException("follower " + job + " has never run; start it first"));
        TableComparison comparison = comparison(db, database, target);
        String doubt = unwritten(db, target).orElse("");
        Differences found = new Verification(
                        comparison,
                        job,
                        bookmark::read,
                        (session, state) -> backlog(comparison, state, target.definition()))
                .run(doubt, progress);
        List<String> notes = target.mapping().rules().notes().sentences();
        return new Differences(
                found.equal(), found.inFlight(), found.different(), found.examples(), found.incomplete(), notes);
    }

    /** An empty table equals any mistyped prefix. Returns that doubt, unless the prefix has keys or a capture. */
    static Optional<String> unwritten(KvClient db, TargetTable target) {
        String prefix = target.rows().keys().prefix();
        SourceLookup.Writer writer = target.source().writer();
        if (writer == SourceLookup.Writer.CAPTURE || StoreCalls.hasKeys(db, prefix)) {
            return Optional.empty();
        }
        return Optional.of("the prefix " + prefix + " has no keys, and "
                + (writer == SourceLookup.Writer.NO_CAPTURE
                        ? "no capture writes it; check its spelling, or start its capture"
                        : "the store's user cannot see whether a capture writes it; check its spelling, or grant read"
                                + " on the prefix " + JobKeys.ROOT));
    }

    /** @param definition that with which the table is compared */
    public static Verification.Backlog backlog(TableComparison comparison, Bookmark.State state, String definition) {
        return (keys, rows) -> {
            Set<Bytes> explained = new HashSet<>(keys);
            if (state.revision() <= 0 || !state.definition().equals(definition)) {
                return new Verification.InFlight(explained, "the follower has not finished a load");
            }
            try {
                explained.removeAll(
                        comparison.mismatches(keys, rows, state.revision()).keySet());
            } catch (CompactedException e) {
                return new Verification.InFlight(
                        explained, "the follower is behind the store's history, and must load the table again");
            }
            return new Verification.InFlight(
                    explained,
                    state.sinceMoved().compareTo(Worker.STALLED_AFTER) > 0
                            ? "the follower has applied nothing for "
                                    + state.sinceMoved().toSeconds() + " s"
                            : "");
        };
    }
}
