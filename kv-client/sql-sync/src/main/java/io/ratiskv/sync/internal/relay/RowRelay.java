package io.ratiskv.sync.internal.relay;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.QuotaExceededException;
import io.ratiskv.client.RejectedException;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.Bookmark;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves the rows of a table into the store, exactly once and in the order of their ids. A <em>round</em> has three
 * steps:
 *
 * <ol>
 *   <li>The relay reads the bookmark, and then, without locks, the rows with the lowest ids.
 *   <li>One commit of the store applies their operations and writes a {@link Receipt}, if the latest receipt still has
 *       the revision in the bookmark.
 *   <li>One database transaction moves the bookmark to the new receipt and deletes exactly its rows.
 * </ol>
 *
 * <p>A read omits only the ids below the {@link RowFloor}, so a transaction that commits late cannot be skipped. Of
 * several processes that read the same rows, only one passes step 2, and any of them can perform step 3.
 *
 * <p>While an outbox has a backlog, step 1 of the next round overlaps steps 2 and 3. It skips as many rows as this
 * round has, and is valid only if those were this round's rows. Steps 2 and 3 never overlap: a bookmark that is two
 * receipts behind means that the database has lost commits.
 *
 * <p>One thread calls the methods of an instance.
 */
public final class RowRelay<R> {
    /**
     * A round mostly waits for the store's commit, so its size determines the throughput. The store's other writes wait
     * while it is applied.
     */
    private static final int OPERATIONS_MAX = 1_000;

    /** The first round does not know how large the rows are. */
    private static final int FIRST_ROWS_MAX = 100;

    private static final long IDLE_PAUSE_MILLIS = 200;

    /**
     * After a round, the relay waits this long for each further row, which makes rounds larger and fewer under load.
     */
    private static final long BATCHING_PAUSE_MILLIS = 4;

    private static final long BATCHING_PAUSE_MAX_MILLIS = 60;
    private static final long CONTENDED_PAUSE_MIN_MILLIS = 20;
    private static final long CONTENDED_PAUSE_MAX_MILLIS = 100;

    /** Held or deleted rows can make every query slow; such queries get at most this fraction of the time. */
    private static final int SLOW_QUERY_PAUSE_FACTOR = 3;

    private static final long SLOW_QUERY_PAUSE_MAX_MILLIS = 5_000;

    private static final long LANE_BUDGET_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Rows that were read ahead have the delays and times to live of that moment, and may have been discarded since. */
    private static final long AHEAD_AGE_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Keeps the id of a message that is sent again without it. The RabbitMQ bridge reads it. */
    private static final String MESSAGE_ID_HEADER = "ratis-kv.message-id";

    private static final System.Logger LOG = System.getLogger("io.ratiskv.sync");

    public enum Outcome {
        /** There were no rows. */
        IDLE,
        /** All rows that were read have been relayed. */
        DRAINED,
        /** There are more rows. */
        MORE,
        /** Another process was faster. */
        CONTENDED,
        /** The bookmark has another definition than this relay, or the captured table has been replaced. */
        REDEFINED
    }

    /**
     * The parts of a job that a relay works with.
     *
     * @param definition see {@code Bookmark.State.definition}
     */
    public record Parts(
            Database database, Bookmark bookmark, RelayTable table, ReceiptChain chain, String definition) {}

    /** What a job remembers across relays, each of which lasts until the next error or schema change. */
    public record Memory(Holds holds, AtomicLong duplicates, RowFloor floor) {
        public Memory(RowFloor floor) {
            this(new Holds(), new AtomicLong(), floor);
        }
    }

    private record Row<R>(long nowMicros, boolean isDirty, RelaySource.Queued<R> queued) {}

    /** @param rows at least one */
    private record Read<R>(Bookmark.State bookmark, List<Row<R>> rows) {
        List<RelaySource.Queued<R>> queued() {
            return rows.stream().map(Row::queued).toList();
        }

        long nowMicros() {
            return rows.get(0).nowMicros();
        }
    }

    private record Loaded<R>(Read<R> read, RelaySource.Batch batch) {}

    private final Parts parts;
    private final RelaySource<R> source;
    private final Memory memory;
    private final Holds holds;
    private final LongSupplier nanoTime;
    private int lastRows;
    private boolean isIdle;

    /** What the previous round has read ahead. No lane is held while there is any. */
    private @Nullable Loaded<R> next;

    /** When the previous round began, and with it the read of {@link #next}. */
    private long roundNanos;

    private boolean hasBacklog;

    /** Lower while the rows are large, because InnoDB reads a whole body to determine its length. */
    private int rowsMax = FIRST_ROWS_MAX;

    /** @param nanoTime measures the age of the rows that were read ahead */
    public RowRelay(Parts parts, RelaySource<R> source, Memory memory, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.parts = parts;
        this.source = source;
        this.memory = memory;
        this.holds = memory.holds();
    }

    public void reconcile() throws SQLException {
        next = null;
        parts.chain().reconcile(source.isIdempotent());
    }

    public void recordWatch() throws SQLException {
        parts.chain().recordWatch(parts.database().autoCommit(this::start));
    }

    /** Runs a round for the rows that are not held, and then rounds for the held lanes. */
    public Outcome step() throws SQLException {
        memory.floor().raise(parts.database(), parts.table(), hasBacklog);
        hasBacklog = false;
        long start = System.nanoTime();
        Outcome outcome;
        try {
            outcome = round(null);
        } catch (JobBlockedException blocked) {
            // If the limit of held lanes is the cause, only their release ends it.
            serveLanes(true, LANE_BUDGET_NANOS);
            serveLanes(false, LANE_BUDGET_NANOS);
            throw blocked;
        }
        if (outcome == Outcome.CONTENDED || outcome == Outcome.REDEFINED) {
            return outcome;
        }
        // That round has scanned past all held rows. Repeating it after each round of a lane would take quadratic time.
        long budget = Math.max(LANE_BUDGET_NANOS, SLOW_QUERY_PAUSE_FACTOR * (System.nanoTime() - start));
        boolean hasRetried = serveLanes(true, LANE_BUDGET_NANOS);
        return serveLanes(false, budget) || hasRetried ? Outcome.MORE : outcome;
    }

    /**
     * Runs rounds for the rejected lanes that are due, or for the accepted lanes, until the time is used up.
     *
     * @return whether a round has relayed or held rows
     */
    private boolean serveLanes(boolean rejected, long budgetNanos) throws SQLException {
        long start = System.nanoTime();
        boolean hasProgress = false;
        for (Optional<Holds.Lane> lane = holds.nextDue(rejected); lane.isPresent(); lane = holds.nextDue(rejected)) {
            Outcome outcome = round(lane.get());
            hasProgress |= outcome == Outcome.MORE;
            if (outcome == Outcome.CONTENDED
                    || outcome == Outcome.REDEFINED
                    || System.nanoTime() - start > budgetNanos) {
                break;
            }
        }
        return hasProgress;
    }

    /** Returns how long to wait after a step with this outcome, which took {@code stepNanos}. */
    public Worker.Pause pauseAfter(Outcome outcome, long stepNanos) {
        return pauseAfter(
                outcome, lastRows, holds.reason().isEmpty() && !memory.floor().isSlow() ? 0 : stepNanos);
    }

    /**
     * @param lastRows the rows of the latest round
     * @param slowNanos how long the step has taken if held or deleted rows slow it down; otherwise 0
     */
    public static Worker.Pause pauseAfter(Outcome outcome, int lastRows, long slowNanos) {
        return switch (outcome) {
            case MORE, REDEFINED -> Worker.Pause.NONE;
            case DRAINED ->
                Worker.Pause.of(Math.min((lastRows - 1) * BATCHING_PAUSE_MILLIS, BATCHING_PAUSE_MAX_MILLIS));
            case CONTENDED ->
                Worker.Pause.of(
                        ThreadLocalRandom.current().nextLong(CONTENDED_PAUSE_MIN_MILLIS, CONTENDED_PAUSE_MAX_MILLIS));
            case IDLE -> {
                long slow = Math.min(
                        SLOW_QUERY_PAUSE_MAX_MILLIS,
                        SLOW_QUERY_PAUSE_FACTOR * TimeUnit.NANOSECONDS.toMillis(slowNanos));
                yield new Worker.Pause(slow, Math.max(slow, IDLE_PAUSE_MILLIS));
            }
        };
    }

    /** Returns whether a row up to this id is waiting and not held. */
    public boolean isWaiting(long lastId) throws SQLException {
        Holds.Filter filter = holds.filter(null);
        return !parts.database()
                .autoCommit(session -> parts.table()
                        .ids(
                                session,
                                "WHERE id <= " + lastId + " AND "
                                        + filter.from(start(session)).condition() + " ORDER BY id LIMIT 1",
                                filter.parameters().toArray()))
                .isEmpty();
    }

    private long start(Session session) throws SQLException {
        return memory.floor().start(session, parts.table());
    }

    private Outcome round(Holds.@Nullable Lane lane) throws SQLException {
        long now = nanoTime.getAsLong();
        // After a slow round, the next is likely to be slow too, and to discard what it has read ahead.
        boolean isQuick = now - roundNanos < AHEAD_AGE_MAX_NANOS;
        roundNanos = now;
        Loaded<R> early = isQuick ? next : null;
        next = null;
        Read<R> read = early != null ? early.read() : read(lane).orElse(null);
        if (lane == null) {
            isIdle = read == null;
        }
        if (read == null) {
            if (lane != null) {
                holds.release(lane);
            }
            return Outcome.IDLE;
        }
        if (!read.bookmark().definition().equals(parts.definition())) {
            return Outcome.REDEFINED;
        }
        List<RelaySource.Queued<R>> rows = read.queued();
        Optional<RestoreWatch> admitted = source.isIdempotent()
                ? Optional.of(RestoreWatch.NONE)
                : parts.chain()
                        .admit(
                                read.bookmark(),
                                rows.stream().map(RelaySource.Queued::id).toList(),
                                lane != null);
        if (admitted.isEmpty()) {
            return Outcome.CONTENDED;
        }
        RestoreWatch watch = admitted.get();
        RelaySource.Batch batch = early != null ? early.batch() : source.load(rows, read.nowMicros());
        if (batch.items().isEmpty()) {
            return batch.isRedefined() ? Outcome.REDEFINED : Outcome.CONTENDED;
        }
        RelaySource.Item first = batch.items().get(0);
        if (!first.defect().isEmpty()) {
            return hold(lane, rows.get(0), null, first.defect());
        }
        int size = sendable(batch.items());
        boolean isFull = rows.size() >= rowsMax;
        hasBacklog |= isFull;
        long bytes = batch.items().subList(0, size).stream()
                .mapToLong(RelaySource.Item::bytes)
                .sum();
        rowsMax = (int) Math.min(OPERATIONS_MAX, 2 + 2L * RelaySource.BATCH_BYTES_MAX * size / Math.max(1, bytes));
        // Of several relays, only the one that has won the previous round is likely to win the next.
        boolean readsAhead = isFull
                && isQuick
                && size == rows.size()
                && source.loadsAhead()
                && holds.isEmpty()
                && parts.chain().appendedRevision() > 0
                && parts.chain().appendedRevision() == read.bookmark().revision();
        if (!readsAhead) {
            // Rows that were read ahead are not all that are waiting by now.
            return send(lane, read, watch, batch, size, isFull || early != null);
        }
        int limit = rowsMax;
        try (ReadAhead<Optional<Loaded<R>>> ahead = ReadAhead.start(() -> loadAfter(read, limit))) {
            Outcome outcome = send(null, read, watch, batch, size, true);
            Optional<Loaded<R>> following = ahead.await();
            ReceiptChain chain = parts.chain();
            if (outcome == Outcome.MORE && holds.isEmpty() && lastRows == size && chain.isAppendedIntact()) {
                next = following
                        .map(loaded -> at(chain.appendedRevision(), loaded))
                        .orElse(null);
            }
            return outcome;
        }
    }

    /**
     * Reads and loads the rows that follow those of a round in progress. Starting after the round's highest id instead
     * would miss a transaction that has committed late, and send a later message of its group first. Thread: any.
     *
     * @return empty unless the round's last row still has as many rows before it. They are the same rows if the round
     *     later finds all of its own
     */
    private Optional<Loaded<R>> loadAfter(Read<R> current, int limit) throws SQLException {
        int last = current.rows().size() - 1;
        Read<R> found = read(Holds.Filter.ALL, false, limit + 1, last).orElse(null);
        if (found == null
                // Loading can take positions, which an abandoned read must not do.
                || Thread.currentThread().isInterrupted()
                || found.rows().size() == 1
                || found.bookmark().revision() != current.bookmark().revision()
                || !found.queued().get(0).id().equals(current.queued().get(last).id())) {
            return Optional.empty();
        }
        Read<R> read = new Read<>(
                found.bookmark(), found.rows().subList(1, found.rows().size()));
        return Optional.of(new Loaded<>(read, source.load(read.queued(), read.nowMicros())));
    }

    /** Returns the rows as they would have been read once the bookmark had moved to this receipt. */
    private static <R> Loaded<R> at(long revision, Loaded<R> loaded) {
        Bookmark.State before = loaded.read().bookmark();
        Bookmark.State moved = new Bookmark.State(
                revision,
                before.definition(),
                before.rewinds(),
                before.repairsDue(),
                Duration.ZERO,
                before.nowMicros());
        return new Loaded<>(new Read<>(moved, loaded.read().rows()), loaded.batch());
    }

    /** Commits as many of the first {@code sendable} rows as the store accepts, or holds the first. */
    private Outcome send(
            Holds.@Nullable Lane lane,
            Read<R> read,
            RestoreWatch watch,
            RelaySource.Batch batch,
            int sendable,
            boolean hasMore)
            throws SQLException {
        List<RelaySource.Queued<R>> rows = read.queued();
        int size = sendable;
        boolean deduplicates = true;
        while (true) {
            try {
                List<Op> operations = batch.items().subList(0, size).stream()
                        .flatMap(item -> item.operations().stream())
                        .toList();
                List<Op> sent = deduplicates ? operations : withoutMessageIds(operations);
                if (!commit(read, watch, rows.subList(0, size), batch, sent)) {
                    return Outcome.CONTENDED;
                }
                break;
            } catch (CompactedException | FutureRevisionException e) {
                // A guard has failed, which is no fault of a row.
                throw e;
            } catch (RejectedException
                    | InvalidRequestException
                    | QuotaExceededException
                    | ProtocolMismatchException e) {
                if (size > 1) {
                    // Nothing was applied, so the bookmark is still valid. Halving finds the rejected row.
                    size /= 2;
                } else if (!(e instanceof DuplicateMessageException)) {
                    return hold(lane, rows.get(0), e, Remedies.explain(e));
                } else if (deduplicates && rows.get(0).id().isCopy()) {
                    // The store has accepted this row before. Its id collides only because the rows now arrive
                    // together.
                    deduplicates = false;
                } else if (commit(read, watch, rows.subList(0, 1), batch, List.of())) {
                    memory.duplicates().incrementAndGet();
                    LOG.log(
                            Level.INFO,
                            "{0} is dropped as a duplicate: {1}",
                            source.describe(rows.get(0)),
                            e.getMessage());
                    break;
                } else {
                    return Outcome.CONTENDED;
                }
            }
        }
        lastRows = size;
        if (lane != null) {
            holds.accept(lane);
        }
        return lane != null || size < rows.size() || hasMore ? Outcome.MORE : Outcome.DRAINED;
    }

    private static List<Op> withoutMessageIds(List<Op> operations) {
        return operations.stream()
                .map(operation -> operation instanceof Message message ? withoutId(message) : operation)
                .toList();
    }

    private static Message withoutId(Message message) {
        if (message.messageId().isEmpty()) {
            return message;
        }
        try {
            return message.messageId("").header(MESSAGE_ID_HEADER, message.messageId());
        } catch (TooLargeException full) {
            LOG.log(
                    Level.WARNING,
                    "message {0} is sent again without its id: {1}",
                    message.messageId(),
                    full.getMessage());
            return message.messageId("");
        }
    }

    private Optional<Read<R>> read(Holds.@Nullable Lane lane) throws SQLException {
        int limit = lane != null && holds.isRejected(lane) ? 1 : rowsMax;
        return read(holds.filter(lane), lane == null && isIdle, limit, 0);
    }

    /**
     * Each statement reads one table. Otherwise it could hold the lock on one while it waits for the other, and
     * deadlock with a restore. Without a transaction, an idle relay costs the database one statement for each step.
     */
    private Optional<Read<R>> read(Holds.Filter filter, boolean expectsNone, int limit, int offset)
            throws SQLException {
        Object[] parameters = filter.parameters().toArray();
        Database.Work<Optional<Read<R>>> query = session -> {
            if (expectsNone && !memory.floor().poll(session, parts.table(), filter)) {
                return Optional.empty();
            }
            Bookmark.State state = parts.bookmark().read(session);
            String from = " FROM " + session.name(parts.table().name()) + " WHERE "
                    + filter.from(start(session)).condition() + " ORDER BY id";
            // In a subquery, PostgreSQL computes the time once instead of for each row.
            List<Row<R>> rows = session.list(
                    "SELECT (SELECT " + session.dialect().nowMicros() + "), "
                            + session.dialect().readsUncommitted() + ", id, created_us, " + source.columns() + from
                            + " LIMIT " + session.rows(limit) + (offset == 0 ? "" : " OFFSET " + offset),
                    row -> new Row<>(
                            row.getLong(1),
                            row.getBoolean(2),
                            new RelaySource.Queued<>(new RowId(row.getLong(3), row.getLong(4)), source.read(row, 5))),
                    parameters);
            return rows.isEmpty() ? Optional.empty() : Optional.of(new Read<>(state, rows));
        };
        Optional<Read<R>> read = parts.database().autoCommit(query);
        return read.isPresent() && read.get().rows().get(0).isDirty()
                ? parts.database().transaction(query)
                : read;
    }

    /** Returns the number of leading items that fit into one commit, at least 1. */
    private static int sendable(List<RelaySource.Item> items) {
        int operations = 0;
        long bytes = 0;
        for (int i = 0; i < items.size(); i++) {
            RelaySource.Item item = items.get(i);
            operations += item.operations().size();
            bytes += item.bytes();
            if (i > 0
                    && (!item.defect().isEmpty()
                            || operations > OPERATIONS_MAX
                            || bytes > RelaySource.BATCH_BYTES_MAX)) {
                return i;
            }
        }
        return items.size();
    }

    private boolean commit(
            Read<R> read,
            RestoreWatch watch,
            List<RelaySource.Queued<R>> rows,
            RelaySource.Batch batch,
            List<Op> operations)
            throws SQLException {
        List<RowId> ids = rows.stream().map(RelaySource.Queued::id).toList();
        List<RowId> witness =
                batch.latest().stream().filter(id -> !ids.contains(id)).toList();
        ReceiptChain chain = parts.chain();
        long revision = read.bookmark().revision();
        // MySQL's time is that of the statement's start, which can precede a row that the statement sees.
        long micros = ids.stream().mapToLong(RowId::createdMicros).reduce(read.nowMicros(), Math::max);
        if (chain.append(revision, chain.receipt(revision, micros, ids, witness, watch), operations, source.guards())) {
            return true;
        }
        reconcile();
        return false;
    }

    private Outcome hold(
            Holds.@Nullable Lane current, RelaySource.Queued<R> row, @Nullable KvException rejection, String cause) {
        String reason = source.describe(row) + " cannot be relayed: " + cause;
        Holds.Lane lane = source.laneOf(row, rejection).orElseThrow(() -> new JobBlockedException(reason));
        holds.reject(current, lane, reason);
        return current == null ? Outcome.MORE : Outcome.IDLE;
    }

    /** Measures the backlog of a table. Thread-safe. */
    public static Worker.Backlog measure(Session session, Optional<Bookmark> bookmark, RelayTable table, Memory memory)
            throws SQLException {
        Optional<Holds.Filter> held = memory.holds().rejected();
        long start = memory.floor().start(session, table);
        return new Worker.Backlog(
                table.count(session, Holds.Filter.ALL.from(start)),
                held.isPresent() ? table.count(session, held.get().from(start)) : 0,
                table.oldestAge(session, start),
                bookmark.isPresent() ? bookmark.get().read(session).rewinds() : 0,
                memory.duplicates().get());
    }
}
