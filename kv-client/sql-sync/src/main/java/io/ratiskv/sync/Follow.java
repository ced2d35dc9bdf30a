package io.ratiskv.sync;

import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.Message;
import io.ratiskv.sync.internal.settings.FollowSettings;
import io.ratiskv.sync.internal.settings.JobNames;
import io.ratiskv.sync.internal.settings.TableRef;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Defines a follower, which keeps a prefix or a queue in a table. Values and message bodies are JSON objects, whose
 * fields are written to the columns of the same name. Names that differ only in case and underscores, such as
 * {@code customerId} and {@code customer_id}, match if that is unambiguous. A value that cannot be copied exactly is
 * an error, which blocks the follower of a prefix and makes a message a dead letter. A column for which the source has
 * no field gets its default in a new row, and is otherwise left to the application.
 *
 * <p><b>Guarantee for a prefix.</b> Except while the follower is loading, every snapshot of the table equals the prefix
 * at one revision, and that revision only increases. The follower owns the table: it deletes rows that have no key.
 *
 * <p><b>Guarantee for a queue.</b> Each message is inserted exactly once. A message that the table rejects becomes a
 * dead letter.
 */
public final class Follow implements Job {
    private final JobOptions values;

    private Follow(JobOptions values) {
        this.values = values;
    }

    /** Returns a follower that writes to the table {@code NAME}. Set either its prefix or its queue. */
    public static Follow of(String name, DataSource pool) {
        return new Follow(new JobOptions(name, pool));
    }

    /** Follows the keys under this prefix, which ends with a slash. The table has one row for each key. */
    public Follow prefix(String prefix) {
        return with(copy -> copy.prefix = JobNames.prefix(prefix));
    }

    /** Consumes this queue, and inserts one row for each message. */
    public Follow queue(String queue) {
        try {
            return with(copy -> copy.queue = Message.to(queue).queue());
        } catch (InvalidRequestException e) {
            throw new IllegalArgumentException("'" + queue + "' is not a valid queue: " + e.getMessage(), e);
        }
    }

    /** Sets the table, as {@code table} or {@code schema.table} without quotes. The application creates it. */
    public Follow toTable(String tableName) {
        return with(copy -> copy.table = TableRef.parse(tableName));
    }

    /**
     * Sets the columns that the follower writes, and leaves the others alone. The default is all columns for which the
     * source has a field. Each listed column requires a field, unless it is {@linkplain #optional optional}.
     */
    public Follow columns(String... names) {
        return with(copy -> copy.columns = JobNames.columns(names));
    }

    /** Sets the listed columns that get their default if a value has no field for them. */
    public Follow optional(String... columnNames) {
        return with(copy -> copy.optional = JobNames.columns(columnNames));
    }

    /**
     * Sets the fields that are not written to any column, by their exact names. The follower of a queue rejects a
     * message with any other field that has no column, because the field would be lost.
     */
    public Follow ignore(String... fieldNames) {
        List<String> names = Stream.of(fieldNames).distinct().sorted().toList();
        return with(copy -> copy.ignored = names);
    }

    /**
     * Sets the columns whose fields are Base64: a binary column gets the decoded bytes, and a text column the Base64
     * itself. This is not needed if a capture fills a binary column from a binary column.
     */
    public Follow base64(String... columnNames) {
        return with(copy -> copy.base64 = JobNames.columns(columnNames));
    }

    /**
     * Has no effect, because every follower is strict.
     *
     * @throws IllegalArgumentException for false
     */
    public Follow strict(boolean isStrict) {
        if (!isStrict) {
            throw new IllegalArgumentException("strict cannot be false, because a follower never stores a value"
                    + " inexactly; remove the setting, and accept particular fields and columns with ignore, optional"
                    + " or base64");
        }
        return this;
    }

    /** Sets the order of the primary key's columns in the keys, if it differs from their order in the table. */
    public Follow key(String... names) {
        return with(copy -> copy.key = JobNames.columns(names));
    }

    /**
     * Sets whether the running follower of a prefix slowly compares its table with the store, and corrects and reports
     * the differences. This is the default.
     */
    public Follow continuousComparison(boolean compare) {
        return with(copy -> copy.comparesContinuously = compare);
    }

    /**
     * Sets whether the follower creates the table for its own state, which is the default. Otherwise, run
     * {@link TableSync#ddl} first.
     */
    public Follow createTables(boolean create) {
        return with(copy -> copy.createsTables = create);
    }

    @Override
    public String name() {
        return values.name;
    }

    @Override
    public Type type() {
        return Type.FOLLOW;
    }

    @Override
    public DataSource pool() {
        return values.pool;
    }

    FollowSettings settings() {
        return new FollowSettings(
                values.name,
                values.pool,
                values.table,
                values.prefix,
                values.queue,
                values.columns,
                values.key,
                values.optional,
                values.ignored,
                values.base64,
                values.comparesContinuously,
                values.createsTables);
    }

    private Follow with(Consumer<JobOptions> change) {
        JobOptions copy = values.with(change);
        if (!copy.queue.isEmpty() && !(copy.prefix.isEmpty() && copy.key.isEmpty())) {
            throw new IllegalArgumentException(
                    "follower " + copy.name + " has a queue, so it cannot have a prefix or a key");
        }
        return new Follow(copy);
    }
}
