package io.ratiskv.sync.internal.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Tells whether the tables of a schema or their triggers have changed. No statement waits for the lock of a table. On
 * PostgreSQL, they read the transaction's snapshot, in which the version of a catalog row (xmin) changes with each
 * update.
 */
public final class SchemaVersions {
    private static final int FINGERPRINT_DIGITS = 32;

    /**
     * The attributes of composite types, and of the tables and views whose row type a column or another type uses. Ids
     * below 16384 are those of the system's types, which never change and have hundreds of dependents.
     */
    private static final String POSTGRES_FIELDS = """
            pg_attribute WHERE attnum > 0 AND attrelid = ANY (ARRAY(
                SELECT oid FROM pg_class WHERE relkind = 'c'
                UNION SELECT (SELECT COALESCE(e.typrelid, u.typrelid) FROM pg_type u
                        LEFT JOIN pg_type e ON e.oid = u.typelem WHERE u.oid = refobjid)
                    FROM (SELECT DISTINCT refobjid FROM pg_depend
                        WHERE refclassid = CAST('pg_type' AS regclass) AND refobjid >= 16384 AND deptype = 'n'
                            AND classid IN (CAST('pg_class' AS regclass), CAST('pg_type' AS regclass))) used))\
            """;

    /** Partitions, the parents of foreign keys and types can be in other schemas. */
    private static final String POSTGRES_DIGEST = """
            WITH t AS (SELECT oid, xmin AS version, relispartition, relrowsecurity FROM pg_class
                WHERE relkind IN ('r', 'p', 'f') AND (relispartition
                    OR relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = ?)
                    OR oid IN (SELECT confrelid FROM pg_constraint WHERE contype = 'f'
                        AND connamespace = (SELECT oid FROM pg_namespace WHERE nspname = ?)))),
            a AS (SELECT xmin AS version, atttypid FROM pg_attribute
                WHERE attnum > 0 AND attrelid = ANY (ARRAY(SELECT oid FROM t WHERE NOT relispartition)))
            SELECT count(*) || '.' || COALESCE(sum(hashtextextended(CAST(version AS text), 0)), 0) FROM (
                SELECT version FROM t
                UNION ALL SELECT version FROM t WHERE relrowsecurity AND row_security_active(oid)
                UNION ALL SELECT version FROM a
                UNION ALL SELECT xmin FROM pg_type WHERE oid = ANY (ARRAY(SELECT DISTINCT atttypid FROM a))
                UNION ALL SELECT xmin FROM pg_namespace
                UNION ALL SELECT xmin FROM pg_constraint WHERE conrelid IN (SELECT oid FROM t)
                UNION ALL SELECT xmin FROM pg_index WHERE indrelid IN (SELECT oid FROM t)
                UNION ALL SELECT xmin FROM pg_trigger WHERE tgrelid IN (SELECT oid FROM t)
                UNION ALL SELECT xmin FROM pg_inherits WHERE inhparent IN (SELECT oid FROM t)
                UNION ALL SELECT xmin FROM %s
                UNION ALL SELECT xmin FROM pg_enum) versions\
            """.formatted(POSTGRES_FIELDS);

    /** Covers all that a table's definition takes from other objects: its types, its parents and the user's role. */
    private static final String POSTGRES_DETAILS = """
            WITH RECURSIVE tree (name, oid, is_root) AS (
                SELECT relname, oid, TRUE FROM pg_class WHERE relkind IN ('r', 'p') AND NOT relispartition
                    AND relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = ?)
                UNION ALL SELECT name, inhrelid, FALSE FROM tree JOIN pg_inherits ON inhparent = tree.oid
                    WHERE NOT inhdetachpending)
            SELECT name, md5(concat_ws('|', c.oid, c.xmin, c.relfilenode, row_security_active(c.oid),
                (SELECT string_agg(concat_ws('.', xmin, (SELECT y.xmin || '.' || n.nspname FROM pg_type y
                        JOIN pg_namespace n ON n.oid = y.typnamespace WHERE y.oid = atttypid)), ',' ORDER BY attnum)
                    FROM pg_attribute WHERE is_root AND attrelid = c.oid AND attnum > 0),
                (SELECT string_agg(concat_ws('.',
                        (SELECT ROW(n.nspname, p.relname) FROM pg_class p
                            JOIN pg_namespace n ON n.oid = p.relnamespace WHERE p.oid = confrelid),
                        ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = confrelid AND attnum = ANY (confkey)
                            ORDER BY attnum)), ',' ORDER BY oid)
                    FROM pg_constraint WHERE is_root AND conrelid = c.oid AND contype = 'f' AND conparentid = 0),
                (SELECT string_agg(oid || '.' || xmin, ',' ORDER BY oid) FROM pg_constraint WHERE conrelid = c.oid),
                (SELECT string_agg(indexrelid || '.' || xmin, ',' ORDER BY indexrelid) FROM pg_index
                    WHERE indrelid = c.oid),
                (SELECT string_agg(oid || '.' || xmin, ',' ORDER BY oid) FROM pg_trigger WHERE tgrelid = c.oid),
                (SELECT md5(string_agg(oid || '.' || xmin, ',' ORDER BY oid)) FROM pg_enum),
                (SELECT md5(string_agg(CAST(xmin AS text), ',' ORDER BY attrelid, attnum)) FROM %s)))
            FROM tree JOIN pg_class c ON c.oid = tree.oid\
            """.formatted(POSTGRES_FIELDS);

    /** Each returns a table's name and a detail, and takes the schema as its parameter. The first lists the tables. */
    private static final List<String> MYSQL_DETAILS = List.of(
            "SELECT table_name n, CONCAT_WS(' ', engine, create_time) d FROM information_schema.tables"
                    + " WHERE table_schema = ? AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')",
            "SELECT table_name n, CONCAT_WS(' ', ordinal_position, column_name, column_type, is_nullable,"
                    + " collation_name, extra) d FROM information_schema.columns WHERE table_schema = ?",
            "SELECT table_name n, CONCAT_WS(' ', index_name, seq_in_index, column_name, sub_part) d"
                    + " FROM information_schema.statistics WHERE table_schema = ? AND non_unique = 0",
            "SELECT table_name n, CONCAT_WS(' ', constraint_name, referenced_table_name, update_rule, delete_rule) d"
                    + " FROM information_schema.referential_constraints WHERE constraint_schema = ?",
            "SELECT event_object_table n, CONCAT_WS(' ', trigger_name, created) d FROM information_schema.triggers"
                    + " WHERE event_object_schema = ?");

    /**
     * The server's counters of DDL statements cannot replace this: they rise when a statement begins, and nothing
     * changes when it takes effect, which can be hours later.
     */
    private static final String MYSQL_DIGEST = MYSQL_DETAILS.stream()
            .map(query -> "(SELECT BIT_XOR(CAST(CONV(LEFT(SHA2(CONCAT(HEX(n), ' ', HEX(d)), 256), 16), 16, 10)"
                    + " AS UNSIGNED)) FROM (" + query + ") details)")
            .collect(Collectors.joining(", ", "SELECT CONCAT_WS('.', ", ")"));

    /** InnoDB names a partition {@code SCHEMA/TABLE#p#NAME}, in the encoding of file names. */
    private static final String MARIADB_STORAGE = """
            SELECT CONVERT(CONVERT(CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(name, '#', 1), '/', -1) AS BINARY)
                USING filename) USING utf8mb4), table_id
            FROM information_schema.innodb_sys_tables
            WHERE CAST(SUBSTRING_INDEX(name, '/', 1) AS BINARY) = CAST(CONVERT(? USING filename) AS BINARY)\
            """;

    /** MySQL decodes only the names of tablespaces, so tables that share one are missing. */
    private static final String MYSQL_STORAGE = """
            SELECT REGEXP_REPLACE(SUBSTRING(name, CHAR_LENGTH(prefix) + 1), '#[pP]#.*', ''), space
            FROM information_schema.innodb_tablespaces_brief, (SELECT CONCAT(?, '/') prefix) given
            WHERE CAST(LEFT(name, CHAR_LENGTH(prefix)) AS BINARY) = CAST(prefix AS BINARY)\
            """;

    private static final int PRIVILEGE_MISSING = 1227;

    /**
     * The catalog's row for a column on PostgreSQL.
     *
     * @param number is never reused within its table
     * @param version changes with each statement that alters the column
     */
    public record ColumnVersion(int number, String version, boolean isPartitioned) {}

    private SchemaVersions() {}

    /** Returns a table's columns by name. Empty on MySQL and MariaDB, where columns have no identity. */
    public static Map<String, ColumnVersion> columns(Session session, TableName table) throws SQLException {
        if (!(session.dialect() instanceof PostgresDialect)) {
            return Map.of();
        }
        return session
                .list(
                        "SELECT attname, attnum, CAST(a.xmin AS text), relkind = 'p' FROM pg_attribute a"
                                + " JOIN pg_class c ON c.oid = attrelid WHERE attrelid = to_regclass(?) AND attnum > 0",
                        row -> Map.entry(
                                row.getString(1),
                                new ColumnVersion(row.getInt(2), row.getString(3), row.getBoolean(4))),
                        session.name(table))
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /**
     * Returns the tables of MySQL and MariaDB, each with a text that changes when it is truncated, or a partition of it
     * is truncated or exchanged. These fire no trigger and keep the {@link #fingerprints}. Empty if the session lacks
     * the privilege PROCESS, and on PostgreSQL, whose fingerprints cover them.
     */
    public static Map<String, String> storage(Session session, String schema) throws SQLException {
        if (session.dialect() instanceof PostgresDialect) {
            return Map.of();
        }
        String query = session.dialect() == MysqlDialect.MARIADB ? MARIADB_STORAGE : MYSQL_STORAGE;
        Map<String, Set<String>> ids = new TreeMap<>();
        try {
            for (Map.Entry<String, String> id :
                    session.list(query, row -> Map.entry(row.getString(1), row.getString(2)), schema)) {
                ids.computeIfAbsent(id.getKey(), table -> new TreeSet<>()).add(id.getValue());
            }
        } catch (SQLException e) {
            if (e.getErrorCode() != PRIVILEGE_MISSING) {
                throw e;
            }
        }
        return digests(ids);
    }

    /** Returns, with one statement, a text that changes whenever one of the {@link #fingerprints} does. */
    public static String digest(Session session, String schema) throws SQLException {
        return (session.dialect() instanceof PostgresDialect
                        ? session.strings(POSTGRES_DIGEST, schema, schema)
                        : session.strings(
                                MYSQL_DIGEST,
                                MYSQL_DETAILS.stream().map(query -> schema).toArray()))
                .get(0);
    }

    /** Returns the tables, except views and partitions, each with a text that changes with its definition. */
    public static Map<String, String> fingerprints(Session session, String schema) throws SQLException {
        List<String> queries = session.dialect() instanceof PostgresDialect ? List.of(POSTGRES_DETAILS) : MYSQL_DETAILS;
        Map<String, Set<String>> details = new TreeMap<>();
        for (int i = 0; i < queries.size(); i++) {
            for (Map.Entry<String, String> detail :
                    session.list(queries.get(i), row -> Map.entry(row.getString(1), row.getString(2)), schema)) {
                if (i == 0 || details.containsKey(detail.getKey())) {
                    details.computeIfAbsent(detail.getKey(), table -> new TreeSet<>())
                            .add(detail.getValue());
                }
            }
        }
        return digests(details);
    }

    private static Map<String, String> digests(Map<String, Set<String>> details) {
        Map<String, String> found = new TreeMap<>();
        details.forEach((table, all) -> found.put(table, Digests.of(all.toString(), FINGERPRINT_DIGITS)));
        return found;
    }

    /**
     * Returns whether the partitions of a table on PostgreSQL are those that it had before, with the same storage, and
     * younger ones that the user can see to be empty.
     */
    public static boolean hasOnlyEmptyNewPartitions(
            Session session, TableName table, Incarnation before, Incarnation after) throws SQLException {
        // Each has the value of Incarnation.storage without the younger ones. The youngest is the first.
        record Partition(String name, boolean isReadable, String storage) {}
        List<Partition> partitions = session.list(
                "SELECT CAST(relid AS text), has_table_privilege(relid, 'SELECT') AND has_schema_privilege("
                        + "c.relnamespace, 'USAGE') AND NOT c.relrowsecurity, md5(COALESCE(string_agg("
                        + "CAST(pg_relation_filenode(relid) AS text), ',') OVER (ORDER BY relid), ''))"
                        + " FROM pg_partition_tree(to_regclass(?)) t JOIN pg_class c ON c.oid = t.relid"
                        + " ORDER BY t.relid DESC",
                row -> new Partition(row.getString(1), row.getBoolean(2), row.getString(3)),
                session.name(table));
        if (!before.created().equals(after.created())
                || partitions.isEmpty()
                || !partitions.get(0).storage().equals(after.storage())) {
            return false;
        }
        for (Partition partition : partitions) {
            if (partition.storage().equals(before.storage())) {
                return true;
            }
            if (!partition.isReadable() || session.any("SELECT 1 FROM ONLY " + partition.name() + " LIMIT 1")) {
                return false;
            }
        }
        return false;
    }
}
