package io.ratiskv.cli.sync;

import io.ratiskv.cli.jdbc.DriverSource;
import io.ratiskv.cli.yaml.Place;
import io.ratiskv.sync.CaptureSet;
import io.ratiskv.sync.FollowSet;
import io.ratiskv.sync.Job;
import java.util.Optional;

/** A job of the file, with the settings that a {@link Job} does not reveal. Immutable. */
public final class FileJob {
    private final Job job;
    private final DatabasePool database;
    private final Place place;
    private final FileTables tables;
    private final Optional<String> prefix;

    FileJob(Job job, DatabasePool database, Place place, FileTables tables, Optional<String> prefix) {
        this.job = job;
        this.database = database;
        this.place = place;
        this.tables = tables;
        this.prefix = prefix;
    }

    public Job job() {
        return job;
    }

    public String name() {
        return job.name();
    }

    public DatabasePool database() {
        return database;
    }

    /** Returns whether the job keeps a copy that can be verified, as opposed to moving messages. */
    public boolean keepsCopy() {
        return prefix.isPresent();
    }

    Place place() {
        return place;
    }

    boolean is(Job.Type type) {
        return job.type() == type;
    }

    boolean isSet() {
        return job instanceof CaptureSet || job instanceof FollowSet;
    }

    FileTables tables() {
        return tables;
    }

    Optional<String> prefix() {
        return prefix;
    }

    /** Returns whether the job's prefix overlaps another one. */
    boolean readsOrWrites(Optional<String> other) {
        return prefix.isPresent()
                && other.isPresent()
                && (prefix.get().startsWith(other.get()) || other.get().startsWith(prefix.get()));
    }

    /** Returns whether the file shows that the tables of both are in one schema. Different URLs can hide that. */
    boolean sharesSchemaWith(FileJob other) {
        DriverSource mine = database.source();
        DriverSource theirs = other.database.source();
        // On PostgreSQL, each user can have another default schema.
        boolean resolvesAlike = !database.isPostgres()
                || mine.user().equals(theirs.user())
                || (!tables.schema().isEmpty() && !other.tables.schema().isEmpty());
        return mine.url().text().equals(theirs.url().text()) && resolvesAlike && schema().equals(other.schema());
    }

    private String schema() {
        return tables.schema().isEmpty() ? database.source().url().defaultSchema() : tables.schema();
    }
}
