package io.ratiskv.sync.internal.follow.queue;

import static java.util.Objects.requireNonNullElseGet;

import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.History;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.RetryLaterException;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.follow.FieldMapping;
import io.ratiskv.sync.internal.job.JobMonitor;
import io.ratiskv.sync.internal.job.QuietPeriod;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.row.FieldNotes;
import io.ratiskv.sync.internal.settings.FollowSettings;
import io.ratiskv.sync.internal.settings.TableRef;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.IdCounter;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.CreationPolicy;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.OwnTables;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Inserts one row for each message of a queue. The transaction that inserts a row also records its message in an inbox,
 * so a redelivered message is skipped. The consumer runs on the client's threads; the steps only supervise it.
 */
public final class QueueFollower implements Worker {
    /** In the connection's default schema. {@link JdbcInbox} takes only names that need no quotes. */
    private static final TableRef INBOX = new TableRef("", "kv_sync_inbox");

    private static final List<String> INBOX_PRIVILEGES = List.of("SELECT", "INSERT", "DELETE");

    /** A batch takes about 18 round trips. A larger one would be faster, but all its messages are in memory. */
    private static final int BATCH_MAX = 200;

    /** Release 0.4 records no gaps. Its new clusters start at revision 1, and its restored ones above this. */
    private static final long RESTORED_REVISION_MIN = 1_000_000_000;

    private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    private static final long SUPERVISION_MILLIS = 200;
    private static final System.Logger LOG = System.getLogger("io.ratiskv.sync");

    /** The table does not accept a message. Its text becomes the reason of the dead letter. */
    private static final class RejectedRowException extends Exception {
        RejectedRowException(String message) {
            super(message);
        }
    }

    private final KvClient db;
    private final FollowSettings follow;
    private final Database database;
    private final JdbcInbox inbox = JdbcInbox.inTable(INBOX.name());
    private final InsertedMessages inserted;
    private final InboxContinuity continuity;
    private final FieldNotes fieldNotes = new FieldNotes();
    private final Ticker inspection = new Ticker(INSPECTION_INTERVAL);
    private final Ticker cleanup = new Ticker(CLEANUP_INTERVAL);

    /** Why the latest batch could not be written, although its messages are not at fault. */
    private volatile @Nullable Exception failure;

    private volatile Condition condition = Condition.STARTING;
    /** Whether a batch has found that the table or the inbox is not the one that was last examined. */
    private volatile boolean isReplaced;

    /** When the follower began with messages that it has not written yet, which the queue does not count as ready. */
    private volatile @Nullable Instant busySince;

    private volatile List<String> cleanupNotes = List.of();
    private volatile long idMask;
    private @Nullable ConsumeHandle consumer;

    public QueueFollower(KvClient db, FollowSettings follow) {
        this(db, follow, QuietPeriod.DEFAULT, System::nanoTime);
    }

    public QueueFollower(KvClient db, FollowSettings follow, Duration quietPeriod, LongSupplier nanoTime) {
        this.db = db;
        this.follow = follow;
        this.database = new Database(follow.pool());
        this.inserted = new InsertedMessages(db, database, follow.name());
        this.continuity = new InboxContinuity(db, database, follow.name(), inserted, quietPeriod, nanoTime);
    }

    @Override
    public Pause step() throws SQLException {
        if (inspection.isDue() || consumer == null || isReplaced) {
            MessageTargetTable target = database.transaction(this::target);
            TableName inboxTable = database.autoCommit(INBOX::resolve);
            OwnTables.ensure(
                    database,
                    inboxTable,
                    creation(),
                    createInbox(target.values().dialect(), inboxTable));
            isReplaced = false;
            if (!continuity.examine(target.name(), new InboxTable(inboxTable))) {
                close();
                condition = Condition.LOADING;
                return QuietPeriod.POLL_PAUSE;
            }
            if (failure != null
                    && queue().map(info -> info.ready() + info.delayed() + info.held() == 0)
                            .orElse(true)) {
                // Another process has written the messages.
                failure = null;
                busySince = null;
            }
        }
        if (consumer == null) {
            idMask = readIdMask();
            consumer = db.queues().consumeBatches(consume(), this::handle);
        }
        if (cleanup.isDue()) {
            forgetOldMessages();
        }
        Optional<KvException> trouble = consumer.trouble();
        condition = failure != null
                ? JobMonitor.conditionOf(failure)
                : trouble.map(JobMonitor::conditionOf).orElse(Condition.RUNNING);
        return Pause.of(SUPERVISION_MILLIS);
    }

    private CreationPolicy creation() {
        return CreationPolicy.unlessKnown(
                db, follow.createsTables(), Remedy.NONE, OwnTables.RUN_DDL, JobKeys.inboxKey(follow.name()));
    }

    /**
     * Returns a random number that is kept in the cluster, and so survives its restore but not its replacement. The
     * inbox has it too, for a restore to a point before the follower's first start: the messages that were waiting then
     * are delivered again.
     */
    private long readIdMask() throws SQLException {
        String key = JobKeys.inboxKey(follow.name());
        InboxTable inboxTable = new InboxTable(database.autoCommit(INBOX::resolve));
        Optional<String> recorded = database.transaction(session -> inboxTable.idMask(session, follow.name()));
        String proposed = recorded.filter(mask -> isRestored(key))
                .orElseGet(() -> Long.toString(new SecureRandom().nextLong() & Long.MAX_VALUE));
        if (recorded.isEmpty() && db.get(key).isPresent()) {
            // Release 0.3 has run the job, and records neither the mask nor witnesses.
            inserted.adopt(inboxTable);
        }
        StoreCalls.putIfAbsent(db, key, proposed);
        String mask = db.get(key).orElseThrow().valueText();
        if (!recorded.equals(Optional.of(mask))) {
            inboxTable.recordIdMask(database, follow.name(), mask);
        }
        return Long.parseLong(mask);
    }

    private boolean isRestored(String key) {
        History history = db.admin().history();
        return !history.gaps().isEmpty()
                || (history.upgraded() && StoreCalls.revision(db, key) >= RESTORED_REVISION_MIN);
    }

    /** Before log format 6, all new clusters assign the same ids, which the inbox would take for duplicates. */
    private ReceivedMessage withUniqueId(ReceivedMessage message) {
        return new ReceivedMessage(
                message.sent(),
                message.id() ^ idMask,
                message.revision(),
                message.deliveries(),
                message.failures(),
                message.reason(),
                message.token(),
                message.origin(),
                message.sentAt());
    }

    private Consume consume() {
        return Consume.from(follow.queue())
                .batch(BATCH_MAX, Duration.ZERO)
                .named("sync-" + follow.name())
                .noRetryOn(RejectedRowException.class);
    }

    private void forgetOldMessages() {
        try {
            inserted.renew(new InboxTable(database.autoCommit(INBOX::resolve)));
            database.autoCommit(session -> inbox.forget(session.connection(), InboxTable.RETENTION));
            cleanupNotes = List.of();
        } catch (SQLException e) {
            cleanupNotes = List.of("the old rows of " + INBOX.name() + " cannot be deleted: " + Dialect.message(e));
            LOG.log(
                    Level.WARNING,
                    "job {0} cannot delete old rows of {1}: {2}",
                    follow.name(),
                    INBOX.name(),
                    Dialect.message(e));
        }
    }

    private MessageTargetTable target(Session session) throws SQLException {
        return MessageTargetTable.read(session, new FieldMapping.Rules(follow, Optional.empty(), fieldNotes));
    }

    /** The consumer splits a batch that fails, until the rejected message is alone. */
    private void handle(List<ReceivedMessage> messages, Transaction acknowledgement) throws RejectedRowException {
        Optional<String> rejection;
        busySince = requireNonNullElseGet(busySince, Instant::now);
        try {
            rejection = insert(messages, acknowledgement);
            failure = null;
            busySince = null;
        } catch (SQLException | RuntimeException e) {
            failure = e;
            RetryLaterException later = new RetryLaterException(RETRY_DELAY);
            later.addSuppressed(e);
            throw later;
        }
        if (rejection.isPresent()) {
            throw new RejectedRowException(rejection.get());
        }
    }

    /** Returns the reason if the table rejects a message; nothing is inserted then. */
    private Optional<String> insert(List<ReceivedMessage> messages, Transaction acknowledgement) throws SQLException {
        // Read for each batch, because the field for a column that has just been added would otherwise be lost.
        InboxTable inboxTable = new InboxTable(database.autoCommit(INBOX::resolve));
        MessageTargetTable target = database.transaction(session -> {
            MessageTargetTable read = target(session);
            // A table that is being restored could also reject a good message.
            requireIntact(session, read.name(), inboxTable);
            return read;
        });
        List<ReceivedMessage> unique = messages.stream().map(this::withUniqueId).toList();
        try {
            // A malformed message is rejected before anything is written. The rows are not kept, because of their size.
            messages.forEach(message -> target.decode(message.body()));
        } catch (IllegalArgumentException e) {
            return Optional.of(rejection(target, String.valueOf(e.getMessage())));
        }
        List<InsertedMessages.Witness> earlier = inserted.witnesses();
        AtomicBoolean isReceiving = new AtomicBoolean();
        try {
            String witness = database.transaction(session -> {
                inserted.requireKept(session, inboxTable, earlier);
                // A duplicate key in the inbox means that another process has the message, not that it is bad.
                isReceiving.set(true);
                inboxTable.renewOrigins(session, unique);
                List<ReceivedMessage> fresh = inbox.receiveAll(session.connection(), unique);
                isReceiving.set(false);
                target.insert(session, fresh.stream().map(ReceivedMessage::body).toList());
                requireIntact(session, target.name(), inboxTable);
                // The process that inserted the duplicates may have died before it acknowledged them.
                return fresh.isEmpty()
                        ? inboxTable.insertPlaceholder(session)
                        : InboxTable.rowOf(fresh.get(fresh.size() - 1).id());
            });
            inserted.record(acknowledgement, witness, earlier);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            if (isReceiving.get()) {
                throw e;
            }
            return Optional.of(rejection(target, String.valueOf(e.getMessage())));
        } catch (SQLException e) {
            if (isReceiving.get() || !Dialect.isDataError(e)) {
                throw e;
            }
            Optional<String> column = messages.size() == 1
                    ? target.exact()
                            .explain(
                                    database,
                                    target.decode(messages.get(0).body()).values())
                    : Optional.empty();
            return Optional.of(rejection(target, column.orElse(Dialect.message(e))));
        }
    }

    private void requireIntact(Session session, TableName table, InboxTable inboxTable) throws SQLException {
        if (!continuity.isIntact(session, table, inboxTable)) {
            isReplaced = true;
            throw new SQLTransientException(
                    "table " + table + " or table " + inboxTable.name() + " has just been replaced", "40001");
        }
    }

    private static String rejection(MessageTargetTable target, String reason) {
        return "the message cannot be inserted into table " + target.name() + ": " + reason;
    }

    private static String createInbox(Dialect dialect, TableName table) {
        return dialect.createTable(dialect.quote(table), dialect.inboxColumns());
    }

    private Optional<QueueInfo> queue() {
        return db.queues().find(follow.queue());
    }

    public void resume() throws SQLException {
        continuity.acceptAsFound(
                database.autoCommit(follow.table()::resolve), new InboxTable(database.autoCommit(INBOX::resolve)));
    }

    @Override
    public Condition condition() {
        return condition;
    }

    @Override
    public List<String> notes() {
        return Stream.of(continuity.note().stream().toList(), fieldNotes.sentences(), cleanupNotes)
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public Backlog measure() {
        Instant since = busySince;
        Duration busy = since == null ? Duration.ZERO : Duration.between(since, Instant.now());
        return queue().map(info -> new Backlog(
                        info.ready() + info.held(), 0, Collections.max(List.of(info.oldestReady(), busy)), 0, 0))
                .orElse(Backlog.NONE);
    }

    public static List<String> ddl(FollowSettings follow) throws SQLException {
        return new Database(follow.pool()).autoCommit(session -> {
            TableName inboxTable = INBOX.resolve(session);
            TableName target = follow.table().resolve(session);
            List<String> statements = new ArrayList<>(List.of(
                    createInbox(session.dialect(), inboxTable),
                    session.grantStatement(String.join(", ", INBOX_PRIVILEGES), inboxTable),
                    session.grantStatement("INSERT", target)));
            statements.addAll(IdCounter.serialGrants(session, target));
            return statements;
        });
    }

    @Override
    public void check(SetupChecks checks) throws SQLException {
        checks.ownKeys(follow.name());
        List<QueuedMessage> next = List.of();
        try {
            if (queue().isEmpty()) {
                checks.add("queue " + follow.queue() + " does not exist; create it with 'kvctl queue define'");
            } else {
                next = db.queues().peek(follow.queue(), 0, SetupChecks.SAMPLES_MAX);
            }
        } catch (PermissionDeniedException e) {
            checks.add(e.getMessage() + "; grant the store's user receive on the queue " + follow.queue());
        }
        TableName inboxTable = database.autoCommit(INBOX::resolve);
        checks.ownTable(inboxTable, follow.createsTables(), "state", INBOX_PRIVILEGES);
        if (checks.problems().isEmpty()) {
            CreationPolicy creation = creation();
            if (creation.isKnown() && !database.transaction(session -> OwnTables.exists(session, inboxTable))) {
                creation.refusal("table " + inboxTable).problems().forEach(checks::add);
            } else if (creation.isKnown()) {
                List<InsertedMessages.Witness> witnesses = inserted.witnesses();
                database.update(session -> inserted.requireKept(session, new InboxTable(inboxTable), witnesses));
            }
        }
        MessageTargetTable target = database.transaction(this::target);
        checks.privileges(
                target.name(),
                target.values().columns().stream().map(Column::name).toList(),
                "INSERT");
        target.mapping().check(checks, true);
        List<String> rejections = new ArrayList<>();
        for (QueuedMessage message : next) {
            try {
                target.decode(message.sent().body());
            } catch (IllegalArgumentException e) {
                rejections.add(
                        "a waiting message cannot be inserted into table " + target.name() + ": " + e.getMessage());
            }
        }
        // A single bad message among good ones is not a fault of the job.
        if (rejections.size() == next.size()) {
            rejections.forEach(checks::add);
        } else {
            rejections.forEach(checks::note);
        }
        fieldNotes.sentences().forEach(checks::note);
    }

    @Override
    public void close() {
        if (consumer != null) {
            consumer.close(CLOSE_TIMEOUT);
            consumer = null;
        }
    }
}
