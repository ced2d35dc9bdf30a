package io.ratiskv.sync.internal.set.ddl;

import io.ratiskv.sync.Conversion;
import io.ratiskv.sync.internal.set.copy.ColumnMapping;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Session;
import java.sql.SQLException;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Chooses the type on PostgreSQL that holds all values of a source's column, also after it is widened. A source's type can come from the store
 * and contain any text, so it is repeated only if it is known.
 */
final class PostgresDdlTypes {
    /** A type's modifier, such as a length. Nothing that it matches can end an SQL expression. */
    private static final Pattern MODIFIER = Pattern.compile("\\(\\w+(,-?\\w+)*\\)");

    private static final Pattern INTERVAL_FIELDS =
            Pattern.compile("^interval( (year|month|day|hour|minute|second|to))+");

    /** No fixed type here takes more. */
    private static final int FIXED_BYTES = 40;

    private PostgresDdlTypes() {}

    /**
     * Returns the names of the target's types that a column can take from the source. Enums and domains are not among
     * them, because they would reject a value once the source adds a label or relaxes a check.
     */
    static Set<String> available(Session session) throws SQLException {
        return Set.copyOf(session.strings("SELECT format_type(t.oid, NULL) FROM pg_type t"
                + " LEFT JOIN pg_type e ON e.oid = t.typelem"
                + " WHERE t.typtype IN ('b', 'c', 'r', 'm') AND COALESCE(e.typtype, 'b') IN ('b', 'c', 'r', 'm')"));
    }

    /** @param available see {@link #available} */
    static DdlType of(DdlColumn column, Set<String> available) {
        Column source = column.source;
        if (column.names(Conversion.NONZERO_TO_TRUE)) {
            return fixed("boolean");
        }
        if (column.names(Conversion.JSON_ARRAYS)) {
            return ColumnMapping.isArray(source) ? document("jsonb") : document("text[]");
        }
        return switch (source.kind()) {
            case INTEGER -> fixed(integer(column));
            case DECIMAL -> fixed("numeric");
            case FLOAT -> fixed("real");
            case DOUBLE -> fixed("double precision");
            case BOOLEAN -> fixed("boolean");
            case TEXT -> text(source.size());
            case UUID -> fixed("uuid");
            case BINARY ->
                new DdlType("bytea", DdlType.Storage.BINARY, source.size() < 0 ? DdlType.UNBOUNDED : source.size(), "");
            case DATE -> dated(column, "date");
            case TIME ->
                column.isFromPostgres() || column.names(Conversion.ROUND_TIMES)
                        ? fixed("time without time zone")
                        : fixed("text")
                                .remark("a TIME can be negative or exceed 24 hours, so it is kept as text; use the type"
                                        + " time for times of day");
            case TIMESTAMP -> dated(column, "timestamp without time zone");
            case INSTANT -> dated(column, "timestamp with time zone");
            // Unlike jsonb, this accepts an escaped NUL.
            case JSON -> document(source.type().equals("jsonb") ? "jsonb" : "json");
            case OTHER, UNSUPPORTED -> column.isFromPostgres() ? other(column, available) : fixed("text");
        };
    }

    private static DdlType other(DdlColumn column, Set<String> available) {
        String type = INTERVAL_FIELDS.matcher(column.source.type()).replaceFirst("interval");
        String bare = MODIFIER.matcher(type).replaceFirst("");
        boolean isArray = ColumnMapping.isArray(column.source);
        if (!available.contains(bare)) {
            return (isArray ? document("text[]") : fixed("text"))
                    .remark(
                            "the values are kept as text, because their type is an enum or a domain, or the target"
                                    + " lacks it; to keep another type, create it or its extension, and print the tables again");
        }
        String widened = switch (bare) {
            case "smallint[]", "integer[]" -> "bigint[]";
            case "character varying[]" -> "text[]";
            case "numeric[]", "bit varying", "interval" -> bare;
            default -> type;
        };
        // Other types may have no operator class, or values that are too long for an index.
        return bare.matches("inet|cidr|macaddr8?|interval") ? fixed(widened) : document(widened);
    }

    private static String integer(DdlColumn column) {
        String type = column.source.type();
        if (column.isFromPostgres()) {
            return "bigint";
        }
        if (type.equals("bit(1)") || (type.startsWith("tinyint(1)") && column.allows(Conversion.NONZERO_TO_TRUE))) {
            return "boolean";
        }
        return type.matches("bigint.* unsigned.*|bit\\(64\\)") ? "numeric(20,0)" : "bigint";
    }

    private static DdlType text(long characters) {
        return new DdlType(
                "text",
                DdlType.Storage.TEXT,
                characters < 0 ? DdlType.UNBOUNDED : characters * DdlType.CHARACTER_BYTES,
                "");
    }

    private static DdlType dated(DdlColumn column, String sql) {
        return column.isFromPostgres() || column.losesZeroDates()
                ? fixed(sql)
                : fixed(sql)
                        .remark("a zero date blocks the follower; if the source has any, add the conversion"
                                + " zero-dates-to-null, and print the tables again");
    }

    private static DdlType document(String sql) {
        return new DdlType(sql, DdlType.Storage.DOCUMENT, DdlType.UNBOUNDED, "");
    }

    static DdlType fixed(String sql) {
        return DdlType.fixed(sql, FIXED_BYTES);
    }
}
