package io.ratiskv.sync.internal.set.ddl;

import io.ratiskv.sync.Conversion;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Kind;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Narrows the types of {@link PostgresDdlTypes} and {@link MysqlDdlTypes} to those closest to the source's. */
final class ExactTypes {
    /** The types that every PostgreSQL server has. */
    private static final Pattern BUILT_IN = Pattern.compile("(smallint|integer|bigint|real|double precision|boolean"
            + "|numeric(\\(\\d+,\\d+\\))?|text|(character|bit)( varying)?(\\(\\d+\\))?|uuid|bytea|date|jsonb?|xml"
            + "|time(stamp)?(\\(\\d\\))? with(out)? time zone|inet|cidr|macaddr8?|tsvector"
            + "|interval( (year|month|day|hour|minute|second|to))*(\\(\\d\\))?"
            + "|(int4|int8|num|ts|tstz|date)(multi)?range)(\\[])?");

    private static final Pattern INTEGER =
            Pattern.compile("(tinyint\\(1\\)|(?:tiny|small|medium|big)?int)(?:\\(\\d+\\))?( unsigned)?( zerofill)?");
    private static final int VARCHAR_MAX = 10_485_760;

    /** The length of {@code -838:59:59.000000}. */
    private static final int MYSQL_TIME_CHARACTERS = 17;

    /** A longer value needs a TEXT or BLOB type. */
    private static final int VARIABLE_BYTES_MAX = 65_532;

    private static final int TEXT_BYTES_MAX = 65_535;
    private static final int MEDIUM_BYTES_MAX = 16_777_215;

    private ExactTypes() {}

    static DdlType onPostgres(DdlColumn column) {
        Column source = column.source;
        DdlType wide = PostgresDdlTypes.of(column, Set.of());
        if (column.names(Conversion.NONZERO_TO_TRUE) || column.names(Conversion.JSON_ARRAYS)) {
            return wide;
        }
        if (column.isFromPostgres() && BUILT_IN.matcher(source.type()).matches()) {
            return PostgresDdlTypes.fixed(source.type());
        }
        String sql = switch (source.kind()) {
            case INTEGER -> wide.sql().equals("bigint") ? postgresInteger(column) : wide.sql();
            case DECIMAL -> {
                Matcher decimal = MysqlDdlTypes.DECIMAL.matcher(source.type());
                yield decimal.matches() ? "numeric(" + decimal.group(1) + "," + decimal.group(2) + ")" : wide.sql();
            }
            case TEXT ->
                source.size() > 0
                                && source.size() <= VARCHAR_MAX
                                && (column.isFromPostgres() || !source.type().endsWith("text"))
                        ? "character varying(" + source.size() + ")"
                        : wide.sql();
            case TIME, TIMESTAMP, INSTANT ->
                wide.sql().equals("text")
                        ? "character varying(" + MYSQL_TIME_CHARACTERS + ")"
                        : wide.sql().replaceFirst(" ", "(" + column.digits() + ") ");
            case FLOAT, DOUBLE, BOOLEAN, UUID, BINARY, DATE, JSON, OTHER, UNSUPPORTED -> wide.sql();
        };
        if (!column.isFromPostgres() || source.kind() == Kind.JSON) {
            return new DdlType(sql, wide.storage(), wide.bytes(), wide.remark());
        }
        // The source's indexes have the same limits.
        return PostgresDdlTypes.fixed(sql)
                .remark(
                        wide.remark().isEmpty()
                                ? ""
                                : "the target may lack the source's enum, domain or extension, so the values are kept as text");
    }

    private static String postgresInteger(DdlColumn column) {
        if (column.isFromPostgres()) {
            return column.bits <= Short.SIZE ? "smallint" : column.bits <= Integer.SIZE ? "integer" : "bigint";
        }
        String type = column.source.type();
        boolean isUnsigned = type.contains("unsigned");
        return switch (type.replaceFirst("[( ].*", "")) {
            case "tinyint", "year" -> "smallint";
            case "smallint" -> isUnsigned ? "integer" : "smallint";
            case "mediumint" -> "integer";
            case "int" -> isUnsigned ? "bigint" : "integer";
            default -> "bigint";
        };
    }

    static DdlType onMysql(DdlColumn column, String product) {
        Column source = column.source;
        DdlType wide = MysqlDdlTypes.of(column, product);
        if (source.type().equals("binary(" + source.size() + ")")) {
            return DdlType.fixed("BINARY(" + source.size() + ")", source.size());
        }
        if (source.type().matches("inet[46]")) {
            return MysqlDdlTypes.sized(
                    DdlType.Storage.TEXT, (long) MysqlDdlTypes.ENUM_CHARACTERS_MAX * DdlType.CHARACTER_BYTES);
        }
        if (wide.isVariable()) {
            return wide.bytes() > VARIABLE_BYTES_MAX
                    ? large(wide)
                    : MysqlDdlTypes.sized(wide.storage(), wide.bytes()).remark(wide.remark());
        }
        if (source.kind() == Kind.DECIMAL) {
            return MysqlDdlTypes.decimal(column, 1);
        }
        String sql = wide.sql();
        Matcher integer = INTEGER.matcher(source.type());
        if (source.kind() != Kind.INTEGER) {
            sql = sql.replace("(6)", column.digits() == 0 ? "" : "(" + column.digits() + ")");
        } else if (column.isFromPostgres()) {
            sql = column.bits <= Short.SIZE ? "SMALLINT" : column.bits <= Integer.SIZE ? "INT" : "BIGINT";
        } else if (integer.matches()) {
            sql = integer.group(1).toUpperCase(Locale.ROOT) + (integer.group(2) == null ? "" : " UNSIGNED");
        }
        return new DdlType(sql, wide.storage(), wide.bytes(), wide.remark());
    }

    /** Returns a type of MySQL whose values do not count toward the size of a row, and cannot be indexed whole. */
    static DdlType large(DdlType type) {
        String size = type.bytes() <= TEXT_BYTES_MAX ? "" : type.bytes() <= MEDIUM_BYTES_MAX ? "MEDIUM" : "LONG";
        return new DdlType(
                size + (type.storage() == DdlType.Storage.TEXT ? "TEXT" : "BLOB"),
                type.storage(),
                DdlType.UNBOUNDED,
                type.remark());
    }

    /** Returns a text that is equal for two types if a foreign key can connect them. */
    static String postgresFamily(String type) {
        return type.toLowerCase(Locale.ROOT)
                .replaceAll("\\(.*\\)", "")
                .replaceFirst("^(smallint|bigint)$", "integer")
                .replaceFirst("^character( varying)?$", "text");
    }

    static String mysqlFamily(String type) {
        return type.toLowerCase(Locale.ROOT)
                .replaceFirst("(int|char|binary|year)\\(\\d+\\)", "$1")
                .replaceFirst("^var", "")
                .replace(" zerofill", "");
    }
}
