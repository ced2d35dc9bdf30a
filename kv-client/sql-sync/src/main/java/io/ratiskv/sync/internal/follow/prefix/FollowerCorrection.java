package io.ratiskv.sync.internal.follow.prefix;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.StoreCalls;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Corrects the rows that a follower's {@link ContinuousComparison} suspects. A row is wrong if it differs from the store
 * at the bookmark's revision, and gets the value of that revision, so the table keeps equaling one revision.
 */
record FollowerCorrection(
        KvClient db, Database database, TargetTable target, Bookmark bookmark, TableContinuity continuity)
        implements ContinuousComparison.Corrector {
    /** More differences in one chunk suggest that the whole table is wrong, or that a restore is still loading it. */
    private static final int ROWS_MAX = 20;

    private static final long BYTES_MAX = 2 * 1024 * 1024;

    private record Snapshot(Bookmark.State state, KeyedTable.Rows rows) {}

    /** What cannot be corrected here is left to a load, which also keeps the job blocked on a value that does not fit. */
    @Override
    public int correct(List<Bytes> suspects) throws SQLException {
        int found = 0;
        List<Bytes> rest = suspects;
        while (!rest.isEmpty() && !continuity.needsExamination()) {
            List<Bytes> wanted = rest;
            Snapshot snapshot = database.snapshot(
                    target.info().name(),
                    session ->
                            new Snapshot(bookmark.read(session), target.rows().read(session, wanted)));
            long revision = snapshot.state().revision();
            if (revision <= 0 || !snapshot.state().definition().equals(target.definition())) {
                break;
            }
            try {
                List<Bytes> wrong = List.copyOf(FollowerVerification.continuous(db, database, target)
                        .mismatches(snapshot.rows().keys(), snapshot.rows().rows(), revision)
                        .keySet());
                found += wrong.size();
                if (!wrong.isEmpty() && (found > ROWS_MAX || !write(wrong, snapshot.state()))) {
                    continuity.disturb();
                }
            } catch (CompactedException e) {
                // The bookmark moves within seconds, and the next pass compares these rows again.
                break;
            } catch (JobBlockedException e) {
                continuity.disturb();
                throw e;
            }
            rest = rest.subList(snapshot.rows().keys().size(), rest.size());
        }
        return found;
    }

    private boolean write(List<Bytes> keys, Bookmark.State compared) throws SQLException {
        Map<Bytes, Optional<Bytes>> changes = new LinkedHashMap<>();
        AtomicLong bytes = new AtomicLong();
        StoreCalls.forEach(db, keys, compared.revision(), (key, value) -> {
            if (bytes.addAndGet(value == null ? 0 : value.length()) <= BYTES_MAX) {
                changes.put(key, Optional.ofNullable(value));
            }
        });
        return changes.size() == keys.size()
                && target.apply(database, changes, session -> {
                    Bookmark.State state = bookmark.lock(session);
                    return state.revision() == compared.revision()
                            && state.definition().equals(compared.definition())
                            && continuity.isIntact(session, target, state, state.revision(), Set.of());
                });
    }
}
