package io.ratiskv.sync;

import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.internal.kv.LinearizableReads;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.JobMonitor;
import io.ratiskv.sync.internal.job.JobThreads;
import io.ratiskv.sync.internal.outbox.OutboxRows;
import io.ratiskv.sync.internal.outbox.OutboxWorker;
import io.ratiskv.sync.internal.settings.OutboxSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.CreationPolicy;
import io.ratiskv.sync.internal.state.OwnTables;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages from a transaction of the service's own database: PostgreSQL, MySQL or MariaDB. {@link #send} inserts a
 * row, and a relay moves the committed rows into their queues and topics.
 *
 * <pre>{@code
 * Outbox outbox = Outbox.of(db, "orders", pool); // once in each instance of the service
 * ...
 * sql.setAutoCommit(false);
 * confirm(sql, order);
 * outbox.send(sql, Message.to("points").group("ann").body("order 7"));
 * sql.commit();
 * }</pre>
 *
 * <p><b>Guarantees.</b> A message enters its queue exactly once if its transaction commits, and never otherwise. Of two
 * messages with the same destination and group, the first stays first if both belong to one transaction, or if it had
 * committed before the second was sent. So change the row that the message is about first: its lock orders the senders.
 * The messages of one transaction can arrive in several commits of the store. The queue delivers a group in that order,
 * and by default holds it behind a dead letter.
 *
 * <p>The outbox {@linkplain OutboxTable#keepRelayed keeps relayed rows} for a day, and sends those again that a restore
 * of the store has lost. It holds the rows for a topic that has no binding at all, unless the topic is defined with
 * {@link io.ratiskv.client.Unrouted#DISCARD}.
 *
 * <p>Neither creating an outbox nor sending needs the store. While the store is unavailable, rows collect in the table.
 *
 * <p>Thread-safe.
 */
public final class Outbox implements AutoCloseable {
    /** How long a send waits for tables that could not be found at the start. It holds a connection meanwhile. */
    private static final Duration OPEN_WAIT = Duration.ofSeconds(5);

    /** How long the creation of missing tables waits for the store to tell whether the outbox has had them. */
    private static final Duration STORE_WAIT = Duration.ofSeconds(10);

    private static final long OPEN_RETRY_MILLIS = 500;

    /** With more JDBC URLs than this, each is verified again. */
    private static final int URLS_MAX = 1_000;

    private static final System.Logger LOG = System.getLogger("io.ratiskv.sync");

    private final @Nullable KvClient db;
    private final OutboxSettings settings;
    private final Database database;
    private final Set<String> verifiedUrls = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<OutboxRows> opened = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Only identifies the database, so a connection with the pool's own URL can send without it. */
    private volatile @Nullable Bookmark bookmark;

    private volatile @Nullable Exception openFailure;
    private volatile @Nullable RunningJob relay;

    private Outbox(@Nullable KvClient db, OutboxTable table) {
        this.db = db;
        this.settings = table.settings();
        this.database = new Database(table.pool());
    }

    /** Like {@link #of(KvClient, OutboxTable)}, for the table {@code kv_outbox}. */
    public static Outbox of(KvClient db, String name, DataSource pool) {
        return of(db, OutboxTable.of(name, pool));
    }

    /**
     * Creates the tables if necessary, and starts a relay. Call this in every instance of the service. If the database
     * is unavailable, this method logs a warning, and the tables are created once it is available.
     *
     * <p>If the tables are missing although the store knows the outbox, a restore may be in progress. They are then not
     * created, and sending fails until the outbox table is back or an operator {@linkplain TableSync#resume decides}.
     *
     * @throws SyncException if the tables are missing and cannot be created, or belong to another job
     */
    public static Outbox of(KvClient db, OutboxTable table) {
        KvClient store = LinearizableReads.of(db);
        Outbox outbox = start(store, table);
        outbox.relay = RunningJob.start(store, table, new OutboxWorker(store, table.settings()));
        return outbox;
    }

    /**
     * Like {@link #of(KvClient, OutboxTable)}, but only sends. Another process, such as {@code kvctl sync run}, must run
     * the relay, or the messages stay in the table. Without a store to ask, this creates missing tables even during a
     * restore, unless {@link OutboxTable#createTables} is off.
     */
    public static Outbox withoutRelay(OutboxTable table) {
        return start(null, table);
    }

    /** Like {@link #withoutRelay(OutboxTable)}, but does not create tables that the store knows the outbox has had. */
    public static Outbox withoutRelay(KvClient db, OutboxTable table) {
        return start(LinearizableReads.of(db), table);
    }

    private static Outbox start(@Nullable KvClient db, OutboxTable table) {
        Outbox outbox = new Outbox(db, table);
        try {
            OwnThread.call(table, outbox::openUnlessRefused)
                    .ifPresent(refusal -> outbox.openLater(refusal, String.valueOf(refusal.getMessage())));
        } catch (SQLException e) {
            if (Dialect.isSetupError(e)) {
                throw SyncExceptions.of(new JobBlockedException(
                        "outbox " + table.name() + " cannot use its tables: " + Dialect.message(e) + "; "
                                + OwnTables.RUN_DDL,
                        e));
            }
            outbox.openLater(e, Dialect.message(e));
        }
        return outbox;
    }

    /** Returns the refusal if the store knows the outbox, but its tables or its bookmark are missing. */
    private Optional<JobBlockedException> openUnlessRefused() throws SQLException {
        try {
            open();
            return Optional.empty();
        } catch (JobBlockedException e) {
            if (!e.isNameTaken()) {
                throw e;
            }
            return Optional.of(e);
        }
    }

    private void openLater(Exception failure, String reason) {
        LOG.log(Level.WARNING, "outbox {0} cannot use its database fully yet: {1}", settings.name(), reason);
        openFailure = failure;
        JobThreads.create("sync-" + settings.name() + "-open", this::retryOpen).start();
    }

    /**
     * Inserts the message into the outbox table, in the connection's open transaction. Its delay and time to live count
     * from now.
     *
     * @throws IllegalStateException if the connection is in auto-commit mode, where the message would commit separately
     *     from the change that it describes, or belongs to another database than the outbox's pool
     * @throws IllegalArgumentException if a name in the message contains the character NUL
     * @throws InvalidRequestException if the message exceeds a limit
     * @throws SQLException if the INSERT fails; roll the transaction back
     */
    public void send(Connection transaction, Message message) throws SQLException {
        insert(transaction, message, 0);
    }

    /** Like {@link #send(Connection, Message)}, but cancels the INSERT after a timeout, rounded up to seconds. */
    public void send(Connection transaction, Message message, Duration timeout) throws SQLException {
        insert(transaction, message, (int)
                Math.max(1, Math.min(Integer.MAX_VALUE, timeout.plusMillis(999).toSeconds())));
    }

    private void insert(Connection transaction, Message message, int timeoutSeconds) throws SQLException {
        if (transaction.getAutoCommit()) {
            throw new IllegalStateException("a message must be sent in the transaction of the change that it describes,"
                    + " but auto-commit is on; nothing was sent");
        }
        if ((message.queue() + message.topic() + message.group()).indexOf(0) >= 0) {
            throw new IllegalArgumentException("the destination or group contains the character NUL; nothing was sent");
        }
        OutboxRows rows =
                rows(timeoutSeconds == 0 ? OPEN_WAIT.toSeconds() : Math.min(timeoutSeconds, OPEN_WAIT.toSeconds()));
        requireSameDatabase(transaction, rows);
        // A message from the constructor is unchecked, and would be held in the table instead of failing here. So would
        // one whose headers leave no room for its origin.
        Message checked = message.group(message.group());
        if (settings.keepsRelayed()) {
            Message _ = Origin.named("", Instant.now()).attachTo(checked);
        }
        rows.insert(transaction, checked, timeoutSeconds);
        wake();
    }

    /** A row in the outbox table of another database, such as a tenant's, would never be relayed. */
    private void requireSameDatabase(Connection transaction, OutboxRows rows) throws SQLException {
        String url = String.valueOf(transaction.getMetaData().getURL());
        if (verifiedUrls.contains(url)) {
            return;
        }
        Bookmark known = bookmark;
        if (known == null) {
            throw notOpen("its bookmark", null);
        }
        if (!rows.isIn(new Session(transaction, Dialect.of(transaction)), known)) {
            throw new IllegalStateException("the connection belongs to another database than the pool of outbox "
                    + settings.name() + "; create an outbox for each database. Nothing was sent");
        }
        if (verifiedUrls.size() >= URLS_MAX) {
            verifiedUrls.clear();
        }
        verifiedUrls.add(url);
    }

    private OutboxRows rows(long waitSeconds) throws SQLException {
        try {
            return opened.get(isRefused() ? 0 : waitSeconds, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw notOpen("its tables", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLTransientConnectionException(
                    "interrupted while opening outbox " + settings.name(), "08001", e);
        }
    }

    /** A refusal lasts until a restore has ended or an operator has acted, so a send does not wait for that. */
    private boolean isRefused() {
        return openFailure instanceof JobBlockedException failure && failure.isNameTaken();
    }

    private SQLException notOpen(String missing, @Nullable Exception cause) {
        Exception failure = openFailure;
        return new SQLTransientConnectionException(
                "outbox " + settings.name() + " has not found " + missing + " yet, so nothing was sent"
                        + (failure == null
                                ? ""
                                : ": " + JobMonitor.conditionOf(failure).problem()),
                "08001",
                cause);
    }

    /** Opening at the first send instead would need a second connection while every sender holds one. */
    private void retryOpen() {
        try {
            while (bookmark == null && !closed.await(OPEN_RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
                try {
                    open();
                } catch (SQLException | RuntimeException e) {
                    openFailure = e;
                }
            }
        } catch (InterruptedException e) {
            opened.completeExceptionally(e);
        }
    }

    private OutboxRows open() throws SQLException {
        CreationPolicy creation = creation();
        OutboxRows rows = OutboxRows.open(database, settings, creation);
        verifiedUrls.add(database.autoCommit(
                session -> String.valueOf(session.connection().getMetaData().getURL())));
        try {
            bookmark = Bookmark.open(database, settings.name(), rows.table().name(), creation);
        } catch (JobBlockedException e) {
            if (e.isNameTaken()) {
                // The rows wait until the relay has its bookmark.
                opened.complete(rows);
            }
            throw e;
        }
        opened.complete(rows);
        return rows;
    }

    /** Asks the store only if something is missing. The first start of a service must not depend on the store. */
    private CreationPolicy creation() throws SQLException {
        boolean isComplete = database.transaction(session -> {
            TableName name = settings.table().resolve(session);
            return OwnTables.exists(session, name)
                    && Bookmark.findIfCreated(session, settings.name(), name).isPresent();
        });
        if (db != null && !isComplete) {
            try {
                return OutboxWorker.creation(db.withDeadline(STORE_WAIT), settings);
            } catch (KvException e) {
                if (openFailure instanceof JobBlockedException known && known.isNameTaken()) {
                    throw known;
                }
                LOG.log(
                        Level.WARNING,
                        "outbox {0} creates its tables without knowing whether it has had them: {1}",
                        settings.name(),
                        e.getMessage());
            }
        }
        return CreationPolicy.of(settings.createsTables());
    }

    /**
     * Tells the relay that a transaction with messages has committed. This is optional: it saves the few milliseconds
     * until the relay reads the table again.
     */
    public void wake() {
        RunningJob running = relay;
        if (running != null) {
            running.wake();
        }
    }

    /** Returns the relay of this process; empty for an outbox {@linkplain #withoutRelay without one}. */
    public Optional<RunningJob> relay() {
        return Optional.ofNullable(relay);
    }

    /**
     * Stops the relay; see {@link RunningJob#close}. Close the outbox before the client and the pool. Sending still
     * works afterwards: the rows wait for another relay.
     */
    @Override
    public void close() {
        closed.countDown();
        relay().ifPresent(RunningJob::close);
    }
}
