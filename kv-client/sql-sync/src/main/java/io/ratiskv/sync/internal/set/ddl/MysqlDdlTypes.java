package io.ratiskv.sync.internal.set.ddl;

import io.ratiskv.sync.Conversion;
import io.ratiskv.sync.internal.set.copy.ColumnMapping;
import io.ratiskv.sync.internal.sql.Column;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the type on MySQL or MariaDB that holds all values of a source's column, also after it is widened. A source's type can come from the
 * store and contain any text, so it is repeated only if it is known.
 */
final class MysqlDdlTypes {
    /** A wider DECIMAL takes much room in every row. */
    private static final int PRECISION_MIN = 38;

    private static final int PRECISION_MAX = 65;
    private static final int SCALE_MAX = 30;
    static final int ENUM_CHARACTERS_MAX = 255;
    private static final int POSTGRES_LABEL_CHARACTERS_MAX = 63;
    private static final int UUID_BYTES = 16;

    /** Enough for every year of PostgreSQL, with microseconds, the zone and the era. */
    private static final int INSTANT_CHARACTERS = 32;

    static final Pattern DECIMAL = Pattern.compile("(?:numeric|decimal)\\((\\d{1,4}),(\\d{1,4})\\)[a-z ]*");
    private static final Pattern FRACTIONS = Pattern.compile("(numeric|real|double precision).*");

    private MysqlDdlTypes() {}

    /** @param product that of the target */
    static DdlType of(DdlColumn column, String product) {
        Column source = column.source;
        boolean isSameProduct = product.equals(column.product);
        return switch (source.kind()) {
            case INTEGER -> integer(column);
            case DECIMAL -> decimal(column, PRECISION_MIN);
            case FLOAT -> finite(column, DdlType.fixed("FLOAT", 4));
            case DOUBLE -> finite(column, DdlType.fixed("DOUBLE", 8));
            case BOOLEAN -> DdlType.fixed("TINYINT(1)", 1);
            case TEXT -> text(source.size());
            // Some versions of MariaDB reject some UUIDs.
            case UUID -> DdlType.fixed(isSameProduct ? "UUID" : "BINARY(16)", UUID_BYTES);
            case BINARY -> binary(source, isSameProduct);
            case DATE -> dated(column, DdlType.fixed("DATE", 3));
            case TIME -> DdlType.fixed("TIME(6)", 6);
            case TIMESTAMP -> dated(column, DdlType.fixed("DATETIME(6)", 8));
            case INSTANT -> instant(column, isSameProduct);
            case JSON ->
                text(Column.UNLIMITED)
                        .remark("documents are kept as text, on which the JSON functions work too, because MySQL's"
                                + " JSON rounds numbers and MariaDB's limits their depth");
            case OTHER, UNSUPPORTED -> other(column, product);
        };
    }

    /** Returns the type for text or binary values of up to this many bytes, which a key can have. */
    static DdlType sized(DdlType.Storage storage, long bytes) {
        String sql = storage == DdlType.Storage.TEXT
                ? "VARCHAR(" + bytes / DdlType.CHARACTER_BYTES + ")"
                : "VARBINARY(" + bytes + ")";
        return new DdlType(sql, storage, bytes, "");
    }

    private static DdlType text(long characters) {
        return new DdlType(
                "LONGTEXT",
                DdlType.Storage.TEXT,
                characters < 0 ? DdlType.UNBOUNDED : characters * DdlType.CHARACTER_BYTES,
                "");
    }

    private static DdlType binary(Column source, boolean isSameProduct) {
        if (source.type().equals("binary(" + UUID_BYTES + ")")) {
            return DdlType.fixed("BINARY(" + UUID_BYTES + ")", UUID_BYTES);
        }
        return isSameProduct && Column.isSpatial(source.type())
                ? new DdlType(source.type().toUpperCase(Locale.ROOT), DdlType.Storage.DOCUMENT, DdlType.UNBOUNDED, "")
                : new DdlType(
                        "LONGBLOB", DdlType.Storage.BINARY, source.size() < 0 ? DdlType.UNBOUNDED : source.size(), "");
    }

    /** Drivers give TINYINT(1), BIT and YEAR other Java types than integers. */
    private static DdlType integer(DdlColumn column) {
        String type = column.source.type();
        String sql = type.matches("bigint.* unsigned.*") ? "BIGINT UNSIGNED" : "BIGINT";
        if (type.matches("tinyint\\(1\\)( unsigned)?|bit\\(\\d+\\)")) {
            sql = type.toUpperCase(Locale.ROOT);
        } else if (type.matches("year(\\(4\\))?")) {
            sql = "YEAR";
        }
        return DdlType.fixed(sql, Long.BYTES);
    }

    static DdlType decimal(DdlColumn column, int precisionMin) {
        Matcher decimal = DECIMAL.matcher(column.source.type());
        if (decimal.matches()) {
            int scale = Integer.parseInt(decimal.group(2));
            int precision = Math.max(scale, Integer.parseInt(decimal.group(1)));
            if (precision <= PRECISION_MAX && scale <= SCALE_MAX) {
                return finite(column, decimal(Math.max(precision, precisionMin), scale));
            }
        }
        // As text, 1.5 and 1.50 would be different keys.
        return column.isKeyLike
                ? decimal(PRECISION_MAX, SCALE_MAX)
                        .remark("a number with more than 35 digits before or 30 after the point blocks the follower")
                : text(Column.UNLIMITED)
                        .remark("no DECIMAL holds every such number, so it is kept as text; use DECIMAL if you know"
                                + " the range and the scale");
    }

    private static DdlType decimal(int precision, int scale) {
        return DdlType.fixed("DECIMAL(" + precision + "," + scale + ")", precision / 2 + 2);
    }

    /** TIMESTAMP ends in 2038, and cannot be part of a key. */
    private static DdlType instant(DdlColumn column, boolean isSameProduct) {
        if (column.isKeyLike) {
            return text(INSTANT_CHARACTERS)
                    .remark("a key keeps its time zone only as text, such as 2026-03-29T00:30:00Z");
        }
        if (isSameProduct) {
            return DdlType.fixed("TIMESTAMP(6)", 8);
        }
        DdlType local = dated(column, DdlType.fixed("DATETIME(6)", 8));
        return local.remark("the times are in UTC" + (local.remark().isEmpty() ? "" : ", and " + local.remark()));
    }

    private static DdlType other(DdlColumn column, String product) {
        String type = column.source.type();
        if (product.equals(column.product) && type.matches("inet[46]")) {
            return DdlType.fixed(type.toUpperCase(Locale.ROOT), UUID_BYTES);
        }
        if (!column.isFromPostgres()) {
            // A list of labels would block the follower when the source adds one.
            return type.startsWith("set(") ? text(Column.UNLIMITED) : text(ENUM_CHARACTERS_MAX);
        }
        if (!ColumnMapping.isArray(column.source)) {
            // Of these types, a key can have only enums.
            return text(column.isKeyLike ? POSTGRES_LABEL_CHARACTERS_MAX : Column.UNLIMITED);
        }
        if (!column.allows(Conversion.JSON_ARRAYS)) {
            return text(Column.UNLIMITED)
                    .remark("arrays are kept in PostgreSQL's notation; for JSON, add the conversion json-arrays, and"
                            + " print the tables again");
        }
        return product.equals("MySQL") && FRACTIONS.matcher(type).matches()
                ? text(Column.UNLIMITED)
                : new DdlType("JSON", DdlType.Storage.DOCUMENT, DdlType.UNBOUNDED, "");
    }

    private static DdlType finite(DdlColumn column, DdlType type) {
        return column.isFromPostgres() ? type.remark("NaN or an infinite number blocks the follower") : type;
    }

    private static DdlType dated(DdlColumn column, DdlType type) {
        return column.isFromPostgres() ? type.remark("a date outside the years 1 to 9999 blocks the follower") : type;
    }
}
