package io.ratiskv.sync;

import static java.util.Objects.requireNonNull;

import io.ratiskv.sync.internal.settings.JobNames;
import io.ratiskv.sync.internal.settings.OutboxSettings;
import io.ratiskv.sync.internal.settings.TableRef;
import java.time.Duration;
import javax.sql.DataSource;

/** Defines an outbox: a table whose rows a relay moves into queues and topics. See {@link Outbox}. */
public final class OutboxTable implements Job {
    /** Spring reads a number without a unit as milliseconds, and such a period would protect nothing. */
    private static final Duration KEEP_RELAYED_MIN = Duration.ofSeconds(1);

    private static final Duration KEEP_RELAYED_MAX = Duration.ofDays(365);

    private final String name;
    private final DataSource pool;
    private final TableRef table;
    private final boolean createsTables;
    private final Duration retention;

    private OutboxTable(String name, DataSource pool, TableRef table, boolean createsTables, Duration retention) {
        this.name = name;
        this.pool = pool;
        this.table = table;
        this.createsTables = createsTables;
        this.retention = retention;
    }

    /** Returns an outbox in the table {@code kv_outbox} of the pool's default schema. */
    public static OutboxTable of(String name, DataSource pool) {
        TableRef table = new TableRef("", "kv_outbox");
        return new OutboxTable(JobNames.job(name), requireNonNull(pool, "pool"), table, true, Duration.ofDays(1));
    }

    /** Sets the table, as {@code table} or {@code schema.table} without quotes. Each outbox needs its own. */
    public OutboxTable table(String tableName) {
        return new OutboxTable(name, pool, TableRef.parse(tableName), createsTables, retention);
    }

    /** Sets whether missing tables are created, which is the default. Otherwise, run {@link TableSync#ddl} first. */
    public OutboxTable createTables(boolean create) {
        return new OutboxTable(name, pool, table, create, retention);
    }

    /**
     * Sets how long relayed rows are kept; the default is a day, and zero keeps none. After a restore of the store to
     * a point within this period, the relay sends the rows again that the store lacks. Each message then has an
     * {@link io.ratiskv.client.Origin}, by which inboxes, followers and links recognize it. Give every relay of the
     * outbox the same period.
     *
     * <p>For each day of the period or part of one, the outbox keeps at most 10 million rows and 4 GiB of messages. A
     * restore to a point before the oldest kept row is {@linkplain JobStatus#loss reported}.
     *
     * @throws IllegalArgumentException unless the period is zero, or from a second to 365 days
     */
    public OutboxTable keepRelayed(Duration period) {
        if (!period.isZero() && (period.compareTo(KEEP_RELAYED_MIN) < 0 || period.compareTo(KEEP_RELAYED_MAX) > 0)) {
            throw new IllegalArgumentException("relayed rows can be kept for 1 second to " + KEEP_RELAYED_MAX.toDays()
                    + " days, not for " + period);
        }
        return new OutboxTable(name, pool, table, createsTables, period);
    }

    /** The same as {@link #keepRelayed}. */
    public OutboxTable keepRelayedIfPossible(Duration period) {
        return keepRelayed(period);
    }

    /**
     * Has no effect, because every outbox holds the rows for a topic that has no binding.
     *
     * @throws IllegalArgumentException for false
     */
    public OutboxTable requireBinding(boolean require) {
        if (!require) {
            throw new IllegalArgumentException("require-binding cannot be false, because an outbox always holds the"
                    + " rows for a topic without a binding; remove the setting, and let such a topic discard them with"
                    + " 'kvctl topic define TOPIC --unrouted discard'");
        }
        return this;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Type type() {
        return Type.OUTBOX;
    }

    @Override
    public DataSource pool() {
        return pool;
    }

    OutboxSettings settings() {
        return new OutboxSettings(name, pool, table, createsTables, retention);
    }
}
