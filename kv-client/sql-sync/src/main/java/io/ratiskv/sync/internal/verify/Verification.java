package io.ratiskv.sync.internal.verify;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.internal.job.PublishedStatus;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Decides whether a table equals a prefix while both change. For each suspect of a {@link TableComparison}, it notes the
 * store's revision R, and then reads the row and the job's position B in one snapshot. Unless a change is in flight, the
 * row must equal the store at the later of R and B. An instance is used once.
 */
public final class Verification {
    private static final int EXAMPLES_MAX = 100;

    /** A job with changes in flight counts as stopped if its bookmark does not move within this time. */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(5);

    private static final long PROGRESS_POLL_MILLIS = 50;

    /** Reads what a job has yet to move, in the same snapshot as its bookmark and the rows of some suspects. */
    @FunctionalInterface
    public interface BacklogReader {
        Backlog read(Session snapshot, Bookmark.State bookmark) throws SQLException;
    }

    /** What a job had yet to move in a snapshot. */
    @FunctionalInterface
    public interface Backlog {
        /** Returns those of the mismatching keys that a change in flight explains. May call the store. */
        InFlight explain(List<Bytes> keys, Map<Bytes, KeyedTable.Row> rows) throws SQLException;
    }

    /** @param obstacle why the changes of these keys cannot be expected soon; empty if they can */
    public record InFlight(Set<Bytes> keys, String obstacle) {}

    private record Snapshot(KeyedTable.Rows rows, Bookmark.State bookmark, Backlog backlog) {}

    private final TableComparison comparison;
    private final String job;
    private final Database.Work<Bookmark.State> bookmark;
    private final BacklogReader backlogs;
    private final List<Differences.Example> examples = new ArrayList<>();
    private long equal;
    private long inFlight;
    private long different;
    private String obstacle = "";

    /** The revision of the bookmark in the latest snapshot that had a change in flight. */
    private long position;

    public Verification(
            TableComparison comparison, String job, Database.Work<Bookmark.State> bookmark, BacklogReader backlogs) {
        this.comparison = comparison;
        this.job = job;
        this.bookmark = bookmark;
        this.backlogs = backlogs;
    }

    /** Verifies the tables of a set, and adds up the results. */
    public static Differences runAll(
            List<Verification> tables, String knownObstacle, List<String> notes, LongConsumer progress)
            throws SQLException {
        Differences sum =
                new Differences(0, 0, 0, List.of(), Optional.of(knownObstacle).filter(text -> !text.isEmpty()), notes);
        AtomicLong compared = new AtomicLong();
        for (Verification table : tables) {
            long before = compared.get();
            Differences found = table.run(sum.incomplete().orElse(""), count -> {
                compared.set(before + count);
                progress.accept(compared.get());
            });
            sum = new Differences(
                    sum.equal() + found.equal(),
                    sum.inFlight() + found.inFlight(),
                    sum.different() + found.different(),
                    Stream.concat(sum.examples().stream(), found.examples().stream())
                            .limit(EXAMPLES_MAX)
                            .toList(),
                    found.incomplete(),
                    notes);
        }
        return sum;
    }

    /** Returns the number of suspects that differ although no change of theirs is in flight. */
    public long countDifferent(List<Bytes> suspects) throws SQLException {
        examineAll(suspects, false);
        return different;
    }

    private void examineAll(List<Bytes> suspects, boolean countsRows) throws SQLException {
        for (int from = 0; from < suspects.size(); ) {
            from += examine(suspects.subList(from, suspects.size()), countsRows);
        }
    }

    /** @param knownObstacle makes the result incomplete whatever is found, unless it is empty */
    public Differences run(String knownObstacle, LongConsumer progress) throws SQLException {
        obstacle = knownObstacle;
        TableComparison.Scan scan = comparison.scan(0);
        while (!scan.isDone()) {
            boolean countsRows = !scan.areRowsDone();
            examineAll(scan.next(), countsRows);
            progress.accept(scan.compared());
        }
        if (inFlight > 0 && obstacle.isEmpty()) {
            Optional<String> reported = reportedProblem();
            obstacle = reported.isPresent() ? reported.get() : awaitProgress();
        }
        return new Differences(
                scan.equal() + equal,
                inFlight,
                different,
                examples,
                obstacle.isEmpty() ? Optional.empty() : Optional.of(obstacle),
                List.of());
    }

    /** Classifies as many leading suspects as fit into memory, and returns their number. */
    private int examine(List<Bytes> suspects, boolean countsRows) throws SQLException {
        KeyedTable table = comparison.table();
        long revision = StoreCalls.revision(comparison.db(), table.keys().prefix());
        Snapshot snapshot = comparison.database().snapshot(table.name(), session -> {
            Bookmark.State state = bookmark.run(session);
            return new Snapshot(table.read(session, suspects), state, backlogs.read(session, state));
        });
        KeyedTable.Rows rows = snapshot.rows();
        Map<Bytes, String> reasons = comparison.mismatches(
                rows.keys(), rows.rows(), Math.max(revision, snapshot.bookmark().revision()));
        if (countsRows) {
            equal += rows.rows().keySet().stream()
                    .filter(key -> !reasons.containsKey(key))
                    .count();
        }
        InFlight explained = snapshot.backlog().explain(List.copyOf(reasons.keySet()), rows.rows());
        if (!explained.keys().isEmpty()) {
            inFlight += explained.keys().size();
            position = snapshot.bookmark().revision();
            obstacle = obstacle.isEmpty() ? explained.obstacle() : obstacle;
        }
        reasons.keySet().removeAll(explained.keys());
        different += reasons.size();
        reasons.entrySet().stream()
                .limit(EXAMPLES_MAX - examples.size())
                .forEach(found ->
                        examples.add(new Differences.Example(found.getKey().utf8(), found.getValue())));
        return rows.keys().size();
    }

    private Optional<String> reportedProblem() {
        return PublishedStatus.read(comparison.db(), job)
                .filter(status ->
                        status.state() == JobStatus.State.BLOCKED || status.state() == JobStatus.State.HOLDING)
                .map(JobStatus::problem);
    }

    /** The reported status cannot tell that a job runs, because it outlives its process by a minute. */
    private String awaitProgress() throws SQLException {
        Ticker timeout = new Ticker(PROGRESS_TIMEOUT);
        timeout.restart();
        try {
            while (comparison.database().autoCommit(bookmark).revision() == position) {
                if (timeout.isDue()) {
                    return "the job has moved no change within " + PROGRESS_TIMEOUT.toSeconds()
                            + " s, so it is not running or is blocked; see its status";
                }
                TimeUnit.MILLISECONDS.sleep(PROGRESS_POLL_MILLIS);
            }
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "the verification was interrupted while it waited for the changes in flight";
        }
    }
}
