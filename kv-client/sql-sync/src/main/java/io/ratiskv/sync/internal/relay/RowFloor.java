package io.ratiskv.sync.internal.relay;

import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.IdCounter;
import io.ratiskv.sync.internal.sql.Session;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets the reads of a {@link RelayTable} skip the deleted rows that an old snapshot keeps. The <em>floor</em> is an id
 * below which no row exists or can appear. To raise it:
 *
 * <ol>
 *   <li>Read the {@link IdCounter}, and then the sessions that may have taken a lower id.
 *   <li>When all of those have ended, look for the lowest id that is left.
 * </ol>
 *
 * <p>A floor holds for one epoch of the counter, which each read verifies. The counter does not generate all ids: an
 * outbox has copies with negative ids, and on PostgreSQL the ids of triggers have a floor of their own, above those of
 * the counter. A read starts before such a <em>gap</em> between the floors while that has a row. Nothing announces rows
 * that a restore inserts with their old ids, so the ids below the floors are read from time to time.
 *
 * <p>Queries with a floor select a column other than {@code id}. Otherwise MySQL scans the whole index of a table that
 * it considers empty.
 *
 * <p>Any thread may call {@link #start} and {@link #notes}, and one thread calls the rest.
 */
public final class RowFloor {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Fewer deleted rows cost less than the proof. */
    private static final long IDS_MIN = 256;

    /** Reading below the floors takes at most this fraction of the time. */
    private static final int FULL_READ_PAUSE_FACTOR = 100;

    /** A poll is slow if it takes this much longer than reading the counter. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A busy machine delays single polls. */
    private static final int SLOW_POLLS_MIN = 10;

    private static final String NO_PRIVILEGE =
            "without the privilege PROCESS, it cannot tell which ids can still appear; grant that to its user";
    private static final String IN_USE =
            "a held row, or a transaction that has written and is still open, is older, or the table's counter was set back";

    /** Each floor is 0 while there is none. */
    private record Floors(String epoch, long ofCounter, long ofTriggers) {
        static final Floors NONE = new Floors("", 0, 0);

        long highest() {
            return ofTriggers > 0 ? ofTriggers : ofCounter > 0 ? ofCounter : Long.MIN_VALUE;
        }

        long gapStart() {
            return ofTriggers > 0 && ofCounter > 0 ? ofCounter : Long.MIN_VALUE;
        }

        /** MariaDB reads past the end of a range until it finds a row that exists, so this reads downwards. */
        String rowInGap(Session session, RelayTable table) {
            return "(SELECT created_us FROM " + session.name(table.name()) + " WHERE id >= " + gapStart() + " AND id < "
                    + (ofTriggers > 0 ? IdCounter.FIRST_OF_TRIGGERS : 1) + " ORDER BY id DESC LIMIT 1)";
        }
    }

    /** No id below {@code next} can appear once these writers have ended. */
    private record Claim(long next, Set<String> writers) {
        boolean isProven(Set<String> current) {
            return Collections.disjoint(writers, current) && !current.contains(IdCounter.ANONYMOUS_WRITER);
        }
    }

    private final boolean hasTriggers;
    private final Ticker check = new Ticker(INTERVAL);
    private volatile Floors floors = Floors.NONE;
    private volatile List<String> notes = List.of();
    private @Nullable Claim claim;
    private long next;
    private String obstacle = IN_USE;
    private long counterNanos;
    private long clearedNanos = System.nanoTime();
    private long fullReadNanos = clearedNanos;
    private int slowPolls;

    private RowFloor(boolean hasTriggers) {
        this.hasTriggers = hasTriggers;
    }

    public static RowFloor ofOutbox() {
        return new RowFloor(false);
    }

    public static RowFloor ofChanges() {
        return new RowFloor(true);
    }

    /** Returns an id below which the session sees no row. A snapshot must have begun after the latest {@link #raise}. */
    public long start(Session session, RelayTable table) throws SQLException {
        Floors known = floors;
        if (known.highest() == Long.MIN_VALUE) {
            return Long.MIN_VALUE;
        }
        return session.first(
                        "SELECT " + IdCounter.epoch(session.dialect(), table.name()) + ", "
                                + known.rowInGap(session, table) + " IS NOT NULL",
                        row -> !known.epoch().equals(row.getString(1))
                                ? Long.MIN_VALUE
                                : row.getBoolean(2) ? known.gapStart() : known.highest())
                .orElseThrow();
    }

    /** Returns false if no row matches, with one statement. After a new epoch, that can be wrong for a second. */
    public boolean poll(Session session, RelayTable table, Holds.Filter filter) throws SQLException {
        Floors known = floors;
        String first = " FROM " + session.name(table.name()) + " WHERE "
                + filter.from(known.highest()).condition() + " ORDER BY id LIMIT 1";
        long began = System.nanoTime();
        boolean hasRows = session.any(
                known.highest() == Long.MIN_VALUE
                        ? "SELECT 1" + first
                        : "SELECT 1 FROM (SELECT COALESCE(" + known.rowInGap(session, table) + ", (SELECT created_us"
                                + first + ")) AS created) found WHERE created IS NOT NULL",
                filter.parameters().toArray());
        slowPolls = System.nanoTime() - began > counterNanos + SLOW_NANOS ? Math.min(slowPolls + 1, SLOW_POLLS_MIN) : 0;
        notes = slowPolls < SLOW_POLLS_MIN
                ? List.of()
                : List.of("reads of table " + table.name() + " are slow, probably because a long transaction keeps its"
                        + " deleted rows, so the job polls less often. It cannot skip them: " + obstacle);
        return hasRows;
    }

    /** Returns whether the latest poll was slow. */
    public boolean isSlow() {
        return slowPolls > 0;
    }

    public List<String> notes() {
        return notes;
    }

    /**
     * Raises the floors once a second.
     *
     * @param hasBacklog whether so many rows have just been deleted that it is due anyway
     */
    public void raise(Database database, RelayTable table, boolean hasBacklog) throws SQLException {
        if (!check.isDue() && !hasBacklog) {
            return;
        }
        try {
            raise(database, table);
        } catch (SQLException e) {
            if (!Dialect.isSetupError(e)) {
                throw e;
            }
            floors = Floors.NONE;
            claim = null;
            obstacle = Dialect.message(e);
        }
    }

    private void raise(Database database, RelayTable table) throws SQLException {
        IdCounter counter = database.autoCommit(session -> {
            long began = System.nanoTime();
            IdCounter read = IdCounter.read(session, table.name());
            counterNanos = System.nanoTime() - began;
            return read;
        });
        if (!counter.epoch().equals(floors.epoch())
                || counter.next() < next
                || (!counter.obstacle().isEmpty() && floors.ofCounter() > 0)
                || hasRowBelow(database, table)) {
            floors = new Floors(counter.epoch(), 0, 0);
            claim = null;
            clearedNanos = System.nanoTime();
            fullReadNanos = clearedNanos;
        }
        next = counter.next();
        if (!counter.obstacle().isEmpty()) {
            obstacle = counter.obstacle();
            claim = null;
        }
        long ofCounter = floors.ofCounter();
        long proven = counter.obstacle().isEmpty() && next - ofCounter >= IDS_MIN ? prove(database, table) : 0;
        if (proven > ofCounter) {
            ofCounter = IdCounter.lowest(database, table.name(), Math.max(1, ofCounter), proven);
        }
        long ofTriggers = floors.ofTriggers();
        long start = Math.max(IdCounter.FIRST_OF_TRIGGERS, ofTriggers);
        if (hasTriggers && counter.nextOfTriggers() > start) {
            ofTriggers = IdCounter.lowest(database, table.name(), start, counter.nextOfTriggers());
        }
        floors = new Floors(counter.epoch(), ofCounter, ofTriggers);
    }

    /** Returns an id below which the counter's rows are all visible; 0 if there is no new one. */
    private long prove(Database database, RelayTable table) throws SQLException {
        Optional<Set<String>> writers = database.autoCommit(session -> IdCounter.writers(session, table.name()));
        obstacle = writers.isEmpty() ? NO_PRIVILEGE : IN_USE;
        Claim earlier = claim;
        if (writers.isEmpty() || (earlier != null && !earlier.isProven(writers.get()))) {
            return 0;
        }
        claim = new Claim(next, writers.get());
        return writers.get().isEmpty() ? next : earlier == null ? 0 : earlier.next();
    }

    private boolean hasRowBelow(Database database, RelayTable table) throws SQLException {
        long began = System.nanoTime();
        if (began - fullReadNanos < 0) {
            return false;
        }
        Floors known = floors;
        boolean hasRow = hasRow(database, table, 1, known.ofCounter())
                || hasRow(database, table, IdCounter.FIRST_OF_TRIGGERS, known.ofTriggers());
        // A dump is likely to be loading soon after its table has been created.
        long pause = Math.min(Worker.INSPECTION_INTERVAL.toNanos(), (began - clearedNanos) / 2);
        fullReadNanos = began + Math.max(pause, FULL_READ_PAUSE_FACTOR * (System.nanoTime() - began));
        if (hasRow) {
            System.getLogger("io.ratiskv.sync")
                    .log(
                            Level.WARNING,
                            "table {0} has rows with old ids, as after a restore; later rows may have been relayed first",
                            table.name());
        }
        return hasRow;
    }

    private static boolean hasRow(Database database, RelayTable table, long start, long floor) throws SQLException {
        return start < floor && IdCounter.lowest(database, table.name(), start, floor) < floor;
    }

    /** Forgets the floors. Whatever has made a job fail may have brought rows back. */
    public void reset() {
        floors = Floors.NONE;
        claim = null;
        check.expire();
    }
}
