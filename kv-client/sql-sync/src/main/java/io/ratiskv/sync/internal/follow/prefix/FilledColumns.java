package io.ratiskv.sync.internal.follow.prefix;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.row.FieldNames;
import io.ratiskv.sync.internal.settings.FollowSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The columns that the values of a prefix have had a field for, unless the job lists its columns. This keeps a new
 * field from overwriting a column of the application. Without a capture's schema, it also tells a field that was
 * removed, whose column is reset, from such a column.
 *
 * <p>The list is a key in the store. A column enters it after a {@link ColumnSurvey} has found no data of the
 * application in it, and before the first row with its field commits. It leaves when the job ignores its field, or lists
 * its columns. One thread uses an instance.
 */
public final class FilledColumns {
    /** @param names empty if there is no list for the follower's prefix and ignored fields */
    private record Stored(Optional<List<String>> names, long revision) {}

    private final KvClient db;
    private final FollowSettings follow;
    private final String key;
    private final Set<String> names = new TreeSet<>();

    /** The columns of the table when the list was first made; empty until it is loaded. */
    private List<String> original = List.of();

    /** The columns that the current transaction fills for the first time. */
    private List<String> proposed = List.of();

    private boolean isKnown;

    /** Whether a list for the prefix was found, even one for other ignored fields. */
    private boolean wasRecorded;

    public FilledColumns(KvClient db, FollowSettings follow) {
        this.db = db;
        this.follow = follow;
        this.key = JobKeys.filledKey(follow.name());
    }

    boolean contains(Column column) {
        return names.contains(column.name()) || proposed.contains(column.name());
    }

    /** Returns whether no value can add a column that would be reset. */
    boolean isComplete(TargetTable target) {
        return !target.learnsColumns()
                || unlisted(target, target.mapping().columns()).isEmpty();
    }

    private List<Column> unlisted(TargetTable target, Collection<Column> columns) {
        return columns.stream()
                .filter(column -> !contains(column) && !target.mapping().key().contains(column))
                .toList();
    }

    /**
     * Reads the list. If there is none for these settings, derives it from the values of the table's rows. Changes
     * nothing.
     *
     * @throws JobBlockedException if the application seems to write a column that some values fill
     */
    void load(Database database, TargetTable target) throws SQLException {
        if (!target.takesColumns()) {
            return;
        }
        read();
        if (original.isEmpty() && !target.learnsColumns()) {
            unlisted(target, ColumnSurvey.of(db, database, target, true).capturedColumns())
                    .forEach(column -> names.add(column.name()));
        } else if (!isKnown) {
            ColumnSurvey survey = ColumnSurvey.of(db, database, target, !wasRecorded);
            List<Column> found = unlisted(target, survey.filledColumns());
            if (survey.bookmark().isPresent()) {
                requireUnshared(survey, found);
            }
            found.forEach(column -> names.add(column.name()));
        }
        isKnown = true;
        if (original.isEmpty()) {
            original = target.info().columns().stream().map(Column::name).toList();
        }
    }

    /**
     * Adds the columns that other processes have added, and until {@link #withdraw}, those that these values fill.
     *
     * @throws JobBlockedException if the application seems to write one of them
     */
    void propose(Database database, TargetTable target, Collection<Optional<Bytes>> values) throws SQLException {
        if (!target.takesColumns()
                || unlisted(target, target.mapping().columns()).isEmpty()) {
            return;
        }
        List<Column> filled = values.stream()
                .flatMap(Optional::stream)
                .flatMap(value -> target.mapping().filledBy(value).stream())
                .distinct()
                .toList();
        if (target.learnsColumns() || !unlisted(target, filled).isEmpty()) {
            store();
        }
        List<Column> found = unlisted(target, filled);
        if (!found.isEmpty()) {
            requireUnshared(ColumnSurvey.of(db, database, target, false), found);
            proposed = found.stream().map(Column::name).toList();
        }
    }

    /** Stores the proposed columns. Call this when the table has accepted the values, and before it commits them. */
    void confirm() {
        if (!proposed.isEmpty()) {
            store();
        }
    }

    /** Forgets the proposed columns, unless they were confirmed. */
    void withdraw() {
        proposed = List.of();
    }

    private void requireUnshared(ColumnSurvey survey, List<Column> columns) throws SQLException {
        Map<Column, String> problems = survey.sharedColumns(
                columns, column -> !survey.target().learnsColumns() && !original.contains(column.name()));
        if (!problems.isEmpty()) {
            // The data may be from another process, which has added the column during the survey.
            read();
            JobBlockedException.throwIfAny(columns.stream()
                    .filter(column -> problems.containsKey(column) && !contains(column))
                    .map(problems::get)
                    .toList());
        }
    }

    /**
     * Merges the {@linkplain #load loaded} list with the stored one, which a restore may have shortened. If the job lists
     * its columns, deletes the list, because the application may take over the others.
     */
    void save(TargetTable target) {
        if (target.takesColumns()) {
            store();
        } else if (db.get(key).isPresent()) {
            StoreCalls.commit(db, Txn.of(Delete.key(key)));
        }
    }

    private void store() {
        while (true) {
            Stored stored = read();
            Set<String> all = new TreeSet<>(names);
            all.addAll(proposed);
            if (stored.names().filter(known -> known.containsAll(all)).isPresent()
                    || replace(stored.revision(), List.copyOf(all))) {
                names.addAll(all);
                return;
            }
            // Another process has just stored its list.
        }
    }

    private boolean replace(long revision, List<String> columns) {
        Bytes value = Json.write(Map.of(
                "prefix", follow.prefix(), "ignored", follow.ignored(), "columns", columns, "original", original));
        return StoreCalls.commit(
                        db, Txn.when(Compare.modRevision(key).equalTo(revision)).then(Put.of(Bytes.of(key), value)))
                .succeeded();
    }

    private Stored read() {
        Optional<KeyValue> entry = db.get(key);
        Optional<List<String>> stored = entry.flatMap(this::merge);
        isKnown |= stored.isPresent();
        return new Stored(stored, entry.map(KeyValue::modRevision).orElse(0L));
    }

    /** Adds the stored columns that still are the follower's, and returns them if the list is for these settings. */
    private Optional<List<String>> merge(KeyValue entry) {
        try {
            Map<String, Object> fields = Json.parseObject(entry.value());
            List<String> columns =
                    Json.array(fields.get("columns")).stream().map(Json::string).toList();
            if (!follow.prefix().equals(fields.get("prefix"))) {
                return Optional.empty();
            }
            wasRecorded = true;
            boolean hasOriginal = fields.containsKey("original");
            if (hasOriginal) {
                original = Json.array(fields.get("original")).stream()
                        .map(Json::string)
                        .toList();
            }
            boolean isCurrent = hasOriginal && follow.ignored().equals(fields.get("ignored"));
            columns.stream().filter(column -> isCurrent || !isIgnored(column)).forEach(names::add);
            return isCurrent ? Optional.of(columns) : Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new JobBlockedException(
                    "the key " + key + " is not the column list of a follower: " + e.getMessage() + "; delete it", e);
        }
    }

    private boolean isIgnored(String column) {
        return follow.ignored().stream()
                .anyMatch(field -> !FieldNames.match(List.of(field), List.of(column))
                        .fieldOfColumn()
                        .isEmpty());
    }
}
