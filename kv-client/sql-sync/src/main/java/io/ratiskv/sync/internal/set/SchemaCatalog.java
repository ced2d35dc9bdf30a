package io.ratiskv.sync.internal.set;

import static java.util.Objects.requireNonNull;

import io.ratiskv.sync.internal.sql.Constraints;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Incarnation;
import io.ratiskv.sync.internal.sql.SchemaVersions;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableInfo;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The definitions of a schema's tables. Reading one takes several queries, so it is read again only when its fingerprint
 * has changed. On MySQL and MariaDB, a few are also read again in turn, because MariaDB hides foreign keys from the fingerprint of a user who may
 * only read. Not thread-safe.
 */
public final class SchemaCatalog {
    private static final int REREAD_TABLES = 5;

    /**
     * @param layout see {@link Dialect#layout}
     * @param versions see {@link SchemaVersions#columns}; also empty if they changed while the table was read
     */
    public record Table(
            TableInfo info,
            Constraints constraints,
            Incarnation incarnation,
            List<String> layout,
            Map<String, SchemaVersions.ColumnVersion> versions) {}

    private record Cached(String fingerprint, Table table) {}

    /** The state of the schema that a plan was made for. Not thread-safe. */
    public static final class Version {
        private final String schema;
        private final Predicate<String> matters;
        private final Map<String, String> fingerprints;
        private final Map<String, String> storage;

        /** The latest digest of the schema with which the fingerprints were the same. */
        private String digest = "";

        private Version(
                String schema, Map<String, String> all, Map<String, String> storage, Predicate<String> matters) {
            this.schema = schema;
            this.matters = matters;
            this.fingerprints = select(all);
            this.storage = select(storage);
        }

        /**
         * Returns whether the tables are unchanged. Unless any table of the schema has changed, this takes one statement,
         * and one for the storage.
         */
        public boolean isCurrent(Session session) throws SQLException {
            String now = SchemaVersions.digest(session, schema);
            if (!now.equals(digest) && !fingerprints.equals(select(SchemaVersions.fingerprints(session, schema)))) {
                return false;
            }
            digest = now;
            if (storage.isEmpty()) {
                return true;
            }
            // After a grant, only the pool's newer sessions see it.
            Map<String, String> seen = select(SchemaVersions.storage(session, schema));
            return seen.isEmpty() || seen.equals(storage);
        }

        /** Returns this version together with the {@linkplain SchemaVersions#storage storage} of its tables. */
        public Version withStorage(Session session) throws SQLException {
            return new Version(schema, fingerprints, SchemaVersions.storage(session, schema), matters);
        }

        /** Returns an empty text if it is not known. */
        public String storageOf(String table) {
            return storage.getOrDefault(table, "");
        }

        public boolean isSame(Version other) {
            return schema.equals(other.schema)
                    && fingerprints.equals(other.fingerprints)
                    && storage.equals(other.storage);
        }

        private Map<String, String> select(Map<String, String> all) {
            Map<String, String> selected = new TreeMap<>(all);
            selected.keySet().removeIf(matters.negate());
            return selected;
        }
    }

    private final String schemaOrEmpty;
    /** The table that was read longest ago is the first. */
    private final Map<String, Cached> cache = new LinkedHashMap<>();

    private String schema = "";
    private Map<String, String> fingerprints = Map.of();

    public SchemaCatalog(String schemaOrEmpty) {
        this.schemaOrEmpty = schemaOrEmpty;
    }

    /** Returns the name of a job's own table in a schema, or in the session's default schema if that is empty. */
    public static TableName ownTable(Session session, String schemaOrEmpty, String name) throws SQLException {
        return session.dialect().qualify(session, schemaOrEmpty, name);
    }

    /** Looks at the schema again, and returns the names of its tables. */
    public Set<String> refresh(Session session) throws SQLException {
        String current = ownTable(session, schemaOrEmpty, "").schema();
        if (!current.equals(schema)) {
            cache.clear();
        }
        schema = current;
        fingerprints = SchemaVersions.fingerprints(session, schema);
        if (!SetDialect.of(session.dialect()).isPostgres()) {
            cache.keySet().stream().limit(REREAD_TABLES).toList().forEach(cache::remove);
        }
        cache.entrySet().removeIf(entry -> !entry.getValue().fingerprint().equals(fingerprints.get(entry.getKey())));
        return fingerprints.keySet();
    }

    /** Returns what {@link #refresh} has seen of the tables that have, or will have, a name that matters. */
    public Version version(Predicate<String> matters) {
        return new Version(schema, fingerprints, Map.of(), matters);
    }

    /** Returns the schema that {@link #refresh} has looked at. */
    public String schema() {
        return schema;
    }

    /** Returns one of the tables that {@link #refresh} has listed. */
    public Table table(Session session, String name) throws SQLException {
        Cached cached = cache.get(name);
        if (cached != null) {
            return cached.table();
        }
        Dialect dialect = session.dialect();
        TableName qualified = new TableName(schema, name);
        Map<String, SchemaVersions.ColumnVersion> versions = SchemaVersions.columns(session, qualified);
        // In this order, a table that is replaced meanwhile counts as replaced later, and is not mistaken for this one.
        Incarnation incarnation = dialect.incarnation(session, qualified);
        TableInfo info = dialect.describe(session, qualified)
                .orElseThrow(() -> new SQLTransientException("table " + qualified + " has just been dropped", "40001"));
        Table table = new Table(
                info,
                SetDialect.of(dialect).constraints(session, qualified),
                incarnation,
                dialect.layout(session, qualified),
                versions.equals(SchemaVersions.columns(session, qualified)) ? versions : Map.of());
        cache.put(name, new Cached(requireNonNull(fingerprints.get(name)), table));
        return table;
    }
}
