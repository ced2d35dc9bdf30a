package io.ratiskv.sync.internal.sql;

import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * A column of a table.
 *
 * @param type the type as the database writes it
 * @param size the maximum number of characters of a text, bytes of a binary value, or bits of a signed integer;
 *     {@link #UNLIMITED} if there is no maximum or only the database checks it
 * @param scale the number of fractional digits of a decimal, or {@link #UNLIMITED}
 * @param folds whether the column's collation treats different texts as equal
 * @param isEnum whether the type is an enum; false in the description of a source
 * @param typeId the object id of the type on PostgreSQL; otherwise 0, as in the description of a source
 * @param hasObjectIds whether the type contains PostgreSQL's {@code oid}, for example as an array; false in the
 *     description of a source
 */
public record Column(
        String name,
        String type,
        Kind kind,
        long size,
        int scale,
        boolean folds,
        boolean nullable,
        boolean hasDefault,
        boolean generated,
        boolean isEnum,
        long typeId,
        boolean hasObjectIds) {
    public static final int UNLIMITED = -1;

    private static final int SMALL_SIZE_MAX = 1024;
    private static final int UUID_BYTES = 16;
    private static final String UUID_TYPE = "uuid";

    /** Creates a column without object ids. */
    public Column(
            String name,
            String type,
            Kind kind,
            long size,
            int scale,
            boolean folds,
            boolean nullable,
            boolean hasDefault,
            boolean generated,
            boolean isEnum,
            long typeId) {
        this(name, type, kind, size, scale, folds, nullable, hasDefault, generated, isEnum, typeId, false);
    }

    /** Creates a column that is not an enum. */
    public Column(
            String name,
            String type,
            Kind kind,
            long size,
            int scale,
            boolean folds,
            boolean nullable,
            boolean hasDefault,
            boolean generated) {
        this(name, type, kind, size, scale, folds, nullable, hasDefault, generated, false, 0);
    }

    /**
     * Returns this column as one of the given kind if one of the two is a UUID and the other its 16 bytes. The dialects
     * then convert its values.
     */
    public Column viewedAs(Kind other) {
        boolean isConvertible = other == Kind.UUID
                ? kind == Kind.BINARY && size == UUID_BYTES
                : other == Kind.BINARY && type.equals(UUID_TYPE);
        return isConvertible
                ? new Column(name, type, other, UUID_BYTES, scale, folds, nullable, hasDefault, generated)
                : this;
    }

    /** Returns whether this is a spatial type of MySQL or MariaDB. */
    public static boolean isSpatial(String type) {
        return type.matches("geometry|geom(etry)?collection|(multi)?(point|linestring|polygon)");
    }

    public Column named(String other) {
        return new Column(
                other, type, kind, size, scale, folds, nullable, hasDefault, generated, isEnum, typeId, hasObjectIds);
    }

    Column withObjectIds() {
        return new Column(name, type, kind, size, scale, folds, nullable, hasDefault, generated, isEnum, typeId, true);
    }

    /** Returns the note of a follower that writes a column that {@link #hasObjectIds}. */
    public String objectIdsNote(TableName table) {
        return "column " + name + " of table " + table + " has object ids, which are copied as numbers; in this"
                + " database, they refer to nothing or to other objects, because large objects are not copied";
    }

    boolean isUuidAsBinary() {
        return kind == Kind.UUID ? size == UUID_BYTES : kind == Kind.BINARY && type.equals(UUID_TYPE);
    }

    /** Returns the text from which PostgreSQL reads a value of this column. */
    public String postgresInput(String canonical) {
        return kind == Kind.BINARY && !isUuidAsBinary() ? "\\x" + canonical : canonical;
    }

    /** Returns whether values can be so large that their size must be known before they are fetched. */
    public boolean isLarge() {
        return switch (kind) {
            case TEXT, BINARY, JSON, OTHER -> size == UNLIMITED || size > SMALL_SIZE_MAX;
            case INTEGER, DECIMAL, FLOAT, DOUBLE, BOOLEAN, UUID, DATE, TIME, TIMESTAMP, INSTANT, UNSUPPORTED -> false;
        };
    }

    /**
     * Checks the limits that a database would enforce by rounding or truncating, or without naming the column.
     *
     * @throws IllegalArgumentException if the canonical value does not fit
     */
    public void checkFits(String value) {
        if (kind == Kind.TEXT && size != UNLIMITED && value.codePointCount(0, value.length()) > size) {
            throw new IllegalArgumentException("the text has more than " + size + " characters");
        }
        if (kind == Kind.BINARY && isUuidAsBinary() && value.length() != 2 * UUID_BYTES) {
            throw new IllegalArgumentException("the value does not have " + UUID_BYTES + " bytes");
        }
        if (kind == Kind.INTEGER && size != UNLIMITED && new BigInteger(value).bitLength() >= size) {
            throw new IllegalArgumentException("the number is out of range");
        }
        if (kind == Kind.DECIMAL
                && scale != UNLIMITED
                && Kind.isFinite(value)
                && new BigDecimal(value).stripTrailingZeros().scale() > scale) {
            throw new IllegalArgumentException("the number has more than " + scale + " fractional digits");
        }
    }
}
