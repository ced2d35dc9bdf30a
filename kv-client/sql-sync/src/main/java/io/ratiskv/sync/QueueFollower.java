package io.ratiskv.sync;

import io.ratiskv.client.Compare;
import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.RetryLaterException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.sync.sql.Column;
import io.ratiskv.sync.sql.Database;
import io.ratiskv.sync.sql.Dialect;
import io.ratiskv.sync.sql.Session;
import io.ratiskv.sync.sql.TableInfo;
import io.ratiskv.sync.sql.TableName;
import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Inserts one row for each message of a queue. The transaction that inserts a row also records its message in an inbox,
 * so a redelivered message is skipped. The consumer runs on the client's threads; the steps only supervise it.
 */
final class QueueFollower implements Worker {
    /** In the connection's default schema. {@link JdbcInbox} takes only names that need no quotes. */
    private static final TableRef INBOX = new TableRef("", "kv_sync_inbox");

    private static final String[] INBOX_PRIVILEGES = {"SELECT", "INSERT", "DELETE"};
    private static final int BATCH_MAX = 100;

    /** Longer than a redelivery can take, as {@link JdbcInbox#forget} recommends. */
    private static final Duration INBOX_RETENTION = Duration.ofDays(7);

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

    private record Target(TableName name, RowValues values) {}

    private final KvClient db;
    private final Follow follow;
    private final Follow.Settings settings;
    private final Database database;
    private final JdbcInbox inbox = JdbcInbox.inTable(INBOX.name());
    private final Ticker inspection = new Ticker(INSPECTION_INTERVAL);
    private final Ticker cleanup = new Ticker(CLEANUP_INTERVAL);

    /** Why the latest batch could not be written, although its messages are not at fault. */
    private volatile @Nullable Exception failure;

    private volatile Condition condition = Condition.STARTING;
    private volatile long idMask;
    private @Nullable ConsumeHandle consumer;

    QueueFollower(KvClient db, Follow follow) {
        this.db = db;
        this.follow = follow;
        this.settings = follow.settings();
        this.database = new Database(follow.pool());
    }

    @Override
    public Pause step() throws SQLException {
        if (inspection.isDue() || consumer == null) {
            Target target = database.transaction(this::target);
            TableName inboxTable = database.autoCommit(INBOX::resolve);
            OwnTables.ensure(
                    database,
                    inboxTable,
                    settings.createsTables,
                    createInbox(target.values().dialect(), inboxTable));
            if (failure != null
                    && queue().map(info -> info.ready() + info.delayed() + info.held() == 0)
                            .orElse(true)) {
                // Another process has written the messages.
                failure = null;
            }
        }
        if (consumer == null) {
            idMask = readIdMask();
            consumer = db.queues().consumeBatches(consume(), (messages, tx) -> handle(messages));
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

    /** Returns a random number that is kept in the cluster, and so survives its restore but not its replacement. */
    private long readIdMask() {
        String key = Names.inboxKey(follow.name());
        String random = Long.toString(new SecureRandom().nextLong() & Long.MAX_VALUE);
        Store.commit(db, Txn.when(Compare.absent(key)).then(Put.of(key, random)));
        return Long.parseLong(db.get(key).orElseThrow().valueText());
    }

    /** All clusters assign the same ids, so the inbox would take the messages of a new cluster for duplicates. */
    private ReceivedMessage withUniqueId(ReceivedMessage message) {
        return new ReceivedMessage(
                message.sent(),
                message.id() ^ idMask,
                message.revision(),
                message.deliveries(),
                message.failures(),
                message.reason(),
                message.token());
    }

    private Consume consume() {
        return Consume.from(settings.queue)
                .batch(BATCH_MAX, Duration.ZERO)
                .named("sync-" + follow.name())
                .noRetryOn(RejectedRowException.class);
    }

    private void forgetOldMessages() {
        try {
            database.autoCommit(session -> inbox.forget(session.connection(), INBOX_RETENTION));
        } catch (SQLException e) {
            LOG.log(
                    Level.WARNING,
                    "job {0} cannot delete old rows of {1}: {2}",
                    follow.name(),
                    INBOX.name(),
                    Dialect.message(e));
        }
    }

    private Target target(Session session) throws SQLException {
        TableInfo info = settings.table.describe(session);
        List<String> problems = new ArrayList<>(info.defects());
        RowValues values = RowValues.select(session.dialect(), info, settings.columns, true, problems);
        SyncException.throwIfAny(problems);
        return new Target(info.name(), values);
    }

    /** The consumer splits a batch that fails, until the rejected message is alone. */
    private void handle(List<ReceivedMessage> messages) throws RejectedRowException {
        Optional<String> rejection;
        try {
            rejection = insert(messages);
            failure = null;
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
    private Optional<String> insert(List<ReceivedMessage> messages) throws SQLException {
        // Read for each batch, because the field for a column that has just been added would otherwise be lost.
        Target target = database.transaction(this::target);
        List<Map<Column, Session.Value>> rows = new ArrayList<>();
        try {
            for (ReceivedMessage message : messages) {
                Map<Column, Session.Value> row = target.values().decode(message.body());
                if (row.isEmpty()) {
                    throw new IllegalArgumentException("none of its fields is named like a column");
                }
                rows.add(row);
            }
        } catch (IllegalArgumentException e) {
            return Optional.of(rejection(target, String.valueOf(e.getMessage())));
        }
        AtomicBoolean isReceiving = new AtomicBoolean();
        try {
            database.update(session -> {
                for (int i = 0; i < messages.size(); i++) {
                    // A duplicate key in the inbox means that another process has the message, not that it is bad.
                    isReceiving.set(true);
                    boolean isNew = inbox.receive(session.connection(), withUniqueId(messages.get(i)));
                    isReceiving.set(false);
                    if (isNew) {
                        session.update(
                                session.dialect()
                                        .insert(
                                                target.name(),
                                                List.copyOf(rows.get(i).keySet())),
                                rows.get(i).values().toArray());
                    }
                }
            });
            return Optional.empty();
        } catch (SQLException e) {
            if (isReceiving.get() || !Dialect.isDataError(e)) {
                throw e;
            }
            Optional<String> column =
                    rows.size() == 1 ? RowValues.explain(database, rows.get(0).values()) : Optional.empty();
            return Optional.of(rejection(target, column.orElse(Dialect.message(e))));
        }
    }

    private static String rejection(Target target, String reason) {
        return "the message cannot be inserted into table " + target.name() + ": " + reason;
    }

    private static String createInbox(Dialect dialect, TableName table) {
        return dialect.createTable(dialect.quote(table), dialect.inboxColumns());
    }

    private Optional<QueueInfo> queue() {
        return db.queues().find(settings.queue);
    }

    @Override
    public Condition condition() {
        return condition;
    }

    @Override
    public Backlog measure() {
        return queue().map(info -> new Backlog(info.ready() + info.held(), 0, info.oldestReady(), 0, 0))
                .orElse(Backlog.NONE);
    }

    static List<String> ddl(Follow follow) throws SQLException {
        Follow.Settings settings = follow.settings();
        return new Database(follow.pool()).autoCommit(session -> {
            TableName inboxTable = INBOX.resolve(session);
            return List.of(
                    createInbox(session.dialect(), inboxTable),
                    OwnTables.grant(session, String.join(", ", INBOX_PRIVILEGES), inboxTable),
                    OwnTables.grant(session, "INSERT", settings.table.resolve(session)));
        });
    }

    @Override
    public void check(Checks checks) throws SQLException {
        checks.ownKeys(follow.name());
        try {
            if (queue().isEmpty()) {
                checks.add("queue " + settings.queue + " does not exist; create it with 'kvctl queue define'");
            } else {
                db.queues().peek(settings.queue, 0, 1);
            }
        } catch (PermissionDeniedException e) {
            checks.add(e.getMessage() + "; grant the store's user receive on the queue " + settings.queue);
        }
        checks.ownTable(database.autoCommit(INBOX::resolve), settings.createsTables, "state", INBOX_PRIVILEGES);
        Target target = database.transaction(this::target);
        checks.privileges(
                target.name(),
                target.values().columns().stream().map(Column::name).toList(),
                "INSERT");
    }

    @Override
    public void close() {
        if (consumer != null) {
            consumer.close(CLOSE_TIMEOUT);
            consumer = null;
        }
    }
}
