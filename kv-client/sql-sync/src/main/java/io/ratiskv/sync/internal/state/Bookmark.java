package io.ratiskv.sync.internal.state;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A job's row in {@code kv_bookmarks}, which records how far the database and the store agree. The table is in the
 * schema of the job's table, so that the two commit, fail over and are restored together.
 */
public final class Bookmark {
    public static final String TABLE = "kv_bookmarks";
    public static final List<String> PRIVILEGES = List.of("SELECT", "INSERT", "UPDATE");

    /** A repair whose process has not reported progress for this long is taken over by another process. */
    private static final Duration REPAIR_CLAIM = Duration.ofSeconds(15);

    /**
     * @param revision for a relay, that of the last completed receipt; for a follower, the revision that the table
     *     equals, or the negated revision that it is loading; 0 at first
     * @param definition a digest of the columns and triggers that the copy was made with
     * @param repairsDue the number of requests for a repair since the last complete one started
     */
    public record State(
            long revision, String definition, long rewinds, long repairsDue, Duration sinceMoved, long nowMicros) {}

    private final TableName table;
    private final String job;
    private final String identity;

    private Bookmark(TableName table, String job, String identity) {
        this.table = table;
        this.job = job;
        this.identity = identity;
    }

    static String createTable(Dialect dialect, TableName subject) {
        return dialect.createTable(
                dialect.quote(subject.sibling(TABLE)),
                "name VARCHAR(40) PRIMARY KEY",
                "subject " + dialect.type(Dialect.Type.NAME) + " NOT NULL UNIQUE",
                "identity CHAR(36) NOT NULL",
                "revision BIGINT NOT NULL DEFAULT 0",
                "moved_us BIGINT NOT NULL DEFAULT 0",
                "definition VARCHAR(64) NOT NULL DEFAULT ''",
                "rewinds BIGINT NOT NULL DEFAULT 0",
                "repairs_due BIGINT NOT NULL DEFAULT 0",
                "repaired_us BIGINT NOT NULL DEFAULT 0");
    }

    public static List<String> ddl(Session session, TableName subject) throws SQLException {
        return List.of(
                createTable(session.dialect(), subject),
                session.grantStatement(String.join(", ", PRIVILEGES), subject.sibling(TABLE)));
    }

    /**
     * Returns the job's bookmark, and creates it if the job is new.
     *
     * @param subject the table that the job empties or fills. Two jobs with the same one would duplicate messages or
     *     delete each other's rows
     */
    public static Bookmark open(Database database, String job, TableName subject, CreationPolicy creation)
            throws SQLException {
        TableName table = subject.sibling(TABLE);
        OwnTables.ensure(
                database, table, creation, database.autoCommit(session -> createTable(session.dialect(), subject)));
        Optional<Bookmark> existing = database.transaction(session -> find(session, job, subject));
        if (existing.isPresent()) {
            return existing.get();
        }
        if (creation.isKnown()) {
            throw missing(job, subject, creation);
        }
        Bookmark created = new Bookmark(table, job, UUID.randomUUID().toString());
        try {
            database.update(session -> session.update(
                    "INSERT INTO " + session.name(table) + " (name, subject, identity, moved_us) VALUES (?, ?, ?, "
                            + session.dialect().nowMicros() + ")",
                    job,
                    session.dialect().exactText(Bytes.of(subject.name())),
                    created.identity));
            return created;
        } catch (SQLException e) {
            // Another process may have inserted the row first.
            return database.transaction(session -> find(session, job, subject)).orElseThrow(() -> e);
        }
    }

    /** For a check: fails as {@link #open} would if the job is known and has no bookmark. */
    public static void requireIfKnown(Database database, String job, TableName subject, CreationPolicy creation)
            throws SQLException {
        if (creation.isKnown()
                && database.transaction(session -> findIfCreated(session, job, subject))
                        .isEmpty()) {
            throw missing(job, subject, creation);
        }
    }

    private static JobBlockedException missing(String job, TableName subject, CreationPolicy creation) {
        return creation.refusal("the row of job " + job + " in table " + subject.sibling(TABLE));
    }

    /** Returns the job's bookmark, without creating anything. */
    public static Optional<Bookmark> findIfCreated(Session session, String job, TableName subject) throws SQLException {
        return OwnTables.exists(session, subject.sibling(TABLE)) ? find(session, job, subject) : Optional.empty();
    }

    private static Optional<Bookmark> find(Session session, String job, TableName subject) throws SQLException {
        record Row(String name, String subject, String identity) {}
        TableName table = subject.sibling(TABLE);
        List<Row> rows = session.list(
                "SELECT name, subject, identity FROM " + session.name(table) + " WHERE name = ? OR subject = ?",
                row -> new Row(row.getString(1), Bytes.of(row.getBytes(2)).utf8(), row.getString(3)),
                job,
                session.dialect().exactText(Bytes.of(subject.name())));
        for (Row row : rows) {
            if (!row.name().equals(job) || !row.subject().equals(subject.name())) {
                throw new JobBlockedException("job " + job + " cannot use table " + subject + ", because " + table
                        + " records that job " + row.name() + " uses table " + row.subject()
                        + "; give each job its own name and table, or delete that row if the job is no longer in use");
            }
        }
        return rows.stream().findFirst().map(row -> new Bookmark(table, job, row.identity()));
    }

    /** A random value that tells this database from another one with a job of the same name. */
    public String identity() {
        return identity;
    }

    /** Returns false if the session is connected to another database. */
    public boolean isIn(Session session) throws SQLException {
        return session.any("SELECT 1 FROM " + session.name(table) + " WHERE name = ? AND identity = ?", job, identity);
    }

    public State read(Session session) throws SQLException {
        return read(session, "");
    }

    /** Reads the bookmark and keeps other processes from moving it until the transaction ends. */
    public State lock(Session session) throws SQLException {
        return read(session, " FOR UPDATE");
    }

    private State read(Session session, String suffix) throws SQLException {
        return select(
                session,
                "revision, definition, rewinds, repairs_due, moved_us, "
                        + session.dialect().nowMicros(),
                suffix,
                row -> new State(
                        row.getLong(1),
                        row.getString(2),
                        row.getLong(3),
                        row.getLong(4),
                        Duration.ofMillis(Math.max(0, row.getLong(6) - row.getLong(5)) / 1000),
                        row.getLong(6)));
    }

    private <T> T select(Session session, String columns, String suffix, Session.Reader<T> reader) throws SQLException {
        return new JobRow(table, job)
                .select(
                        session,
                        columns + ", identity",
                        suffix,
                        row -> identity.equals(row.getString("identity"))
                                ? Optional.of(reader.read(row))
                                : Optional.<T>empty())
                .flatMap(found -> found)
                .orElseThrow(this::replaced);
    }

    private SQLException replaced() {
        return new SQLTransientConnectionException(
                "the bookmark of job " + job + " in " + table + " has been deleted or replaced");
    }

    /** Returns false if the bookmark is not at {@code from}. */
    public boolean move(Session session, long from, long to) throws SQLException {
        return set(session, "revision = ?, moved_us = " + session.dialect().nowMicros(), " AND revision = " + from, to);
    }

    /**
     * Like {@link #move}, but records this time, or none if it is 0. A time never goes back, even if the clock does.
     */
    public boolean moveAt(Session session, long from, long to, long micros) throws SQLException {
        String time = micros == 0 ? "" : ", moved_us = GREATEST(moved_us + 1, " + micros + ")";
        return set(session, "revision = ?" + time, " AND revision = " + from, to);
    }

    public void raiseMoved(Session session, long micros) throws SQLException {
        set(session, "moved_us = GREATEST(moved_us, " + micros + ")", "");
    }

    public long movedMicros(Session session) throws SQLException {
        return select(session, "moved_us", "", row -> row.getLong(1));
    }

    public void countRewind(Session session) throws SQLException {
        set(session, "rewinds = rewinds + 1, repairs_due = repairs_due + 1", "");
    }

    public void requestRepair(Session session) throws SQLException {
        set(session, "repairs_due = repairs_due + 1", "");
    }

    public void define(Session session, String definition) throws SQLException {
        set(session, "definition = ?", "", definition);
    }

    /**
     * Returns true if a repair is due and no other process is working on one. The claim only saves work: concurrent
     * repairs are correct.
     *
     * @param interval the time between periodic repairs; zero for none
     */
    public boolean claimRepair(Session session, Duration interval) throws SQLException {
        String now = session.dialect().nowMicros();
        String age = "ABS(" + now + " - repaired_us)";
        String periodic = interval.isZero() ? "" : " OR " + age + " > " + interval.toMillis() * 1000;
        return set(
                session,
                "repaired_us = " + now,
                " AND (repairs_due > 0 AND " + age + " > " + REPAIR_CLAIM.toMillis() * 1000 + periodic + ")");
    }

    public void renewRepair(Session session) throws SQLException {
        set(session, "repaired_us = " + session.dialect().nowMicros(), "");
    }

    /** Records a complete repair. If another one was requested while it ran, that one is due immediately. */
    public void completeRepair(Session session, long repairsDueAtStart) throws SQLException {
        if (lock(session).repairsDue() == repairsDueAtStart) {
            set(session, "repairs_due = 0, repaired_us = " + session.dialect().nowMicros(), "");
        } else {
            releaseRepair(session);
        }
    }

    /** Lets the next repair start without waiting for a claim to expire. */
    public void releaseRepair(Session session) throws SQLException {
        set(session, "repaired_us = 0", "");
    }

    private boolean set(Session session, String assignments, String condition, Object... values) throws SQLException {
        List<Object> parameters = new ArrayList<>(List.of(values));
        parameters.add(identity);
        return new JobRow(table, job).update(session, assignments, "identity = ?" + condition, parameters.toArray());
    }
}
