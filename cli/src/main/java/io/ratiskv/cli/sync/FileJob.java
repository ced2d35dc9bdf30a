package io.ratiskv.cli.sync;

import io.ratiskv.cli.jdbc.DriverSource;
import io.ratiskv.sync.Job;
import java.util.Optional;

/** A job of the file, with the settings that a {@link Job} does not reveal. Immutable. */
public final class FileJob {
    private final Job job;
    private final DatabasePool database;
    private final Place place;
    private final String table;
    private final Optional<String> prefix;

    FileJob(Job job, DatabasePool database, Place place, String table, Optional<String> prefix) {
        this.job = job;
        this.database = database;
        this.place = place;
        this.table = table;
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

    boolean overlapsPrefixOf(FileJob other) {
        return prefix.isPresent()
                && other.prefix.isPresent()
                && (prefix.get().startsWith(other.prefix.get())
                        || other.prefix.get().startsWith(prefix.get()));
    }

    /** Returns whether the file shows that both have the same table. Different URLs can hide that. */
    boolean sharesTableWith(FileJob other) {
        DriverSource mine = database.source();
        DriverSource theirs = other.database.source();
        // On PostgreSQL, each user can have another default schema.
        boolean resolvesAlike = !database.isPostgres()
                || mine.user().equals(theirs.user())
                || (table.contains(".") && other.table.contains("."));
        return mine.url().text().equals(theirs.url().text())
                && resolvesAlike
                && qualifiedTable().equals(other.qualifiedTable());
    }

    private String qualifiedTable() {
        return table.contains(".") ? table : database.source().url().defaultSchema() + "." + table;
    }
}
