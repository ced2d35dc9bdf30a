package io.ratiskv.sync.internal.sql;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the {@link TypeShape}s of a table's columns from PostgreSQL's catalog. */
final class PostgresShapes {
    private static final TypeShape EXACT = new TypeShape.Exact();

    /** PostgreSQL's largest scale. {@link Column#scale} has a negative one as an unsigned number of 11 bits. */
    private static final int SCALE_MAX = 1_000;

    /** The type of each column, followed by the types that it consists of, depth first. */
    private static final String TYPES = """
            WITH RECURSIVE node (name, path, type, modifier) AS (
                SELECT attname, ARRAY[CAST(attnum AS int)], atttypid, atttypmod FROM pg_attribute
                WHERE attrelid = to_regclass(?) AND attnum > 0 AND NOT attisdropped
                UNION ALL
                SELECT n.name, n.path || part.number, part.type, part.modifier
                FROM node n JOIN pg_type t ON t.oid = n.type, LATERAL (
                    SELECT 1, t.typbasetype, t.typtypmod WHERE t.typtype = 'd'
                    UNION ALL SELECT 1, t.typelem, n.modifier WHERE t.typinput = CAST('pg_catalog.array_in' AS regproc)
                    UNION ALL SELECT 1, rngsubtype, -1 FROM pg_range WHERE t.oid IN (rngtypid, rngmultitypid)
                    UNION ALL SELECT attnum, atttypid, atttypmod FROM pg_attribute
                    WHERE attrelid = t.typrelid AND attnum > 0 AND NOT attisdropped) part (number, type, modifier))
            SELECT n.name, cardinality(n.path), t.typtype,
                   CASE WHEN t.typnamespace = CAST('pg_catalog' AS regnamespace) THEN t.typname ELSE '' END,
                   format_type(n.type, n.modifier), format_type(n.type, -1), n.modifier >= 0
            FROM node n JOIN pg_type t ON t.oid = n.type ORDER BY n.path\
            """;

    /** @param builtIn the name of the type; empty unless it is built in */
    private record Node(
            String column,
            int depth,
            String category,
            String builtIn,
            String type,
            String unmodifiedType,
            boolean hasModifier) {}

    private PostgresShapes() {}

    /** See {@link Dialect#shapes}. */
    static Map<Column, TypeShape> read(Session session, TableName table, List<Column> columns) throws SQLException {
        List<Column> unchecked = columns.stream()
                .filter(column -> column.kind() == Kind.OTHER ? !column.isEnum() : column.scale() > SCALE_MAX)
                .toList();
        if (unchecked.isEmpty()) {
            return Map.of();
        }
        Deque<Node> nodes = new ArrayDeque<>(session.list(
                TYPES,
                row -> new Node(
                        row.getString(1),
                        row.getInt(2),
                        row.getString(3),
                        row.getString(4),
                        row.getString(5),
                        row.getString(6),
                        row.getBoolean(7)),
                session.name(table)));
        Map<Column, TypeShape> shapes = new HashMap<>();
        while (!nodes.isEmpty()) {
            String name = nodes.element().column();
            TypeShape shape = next(nodes);
            unchecked.stream()
                    .filter(column -> column.name().equals(name) && !shape.equals(EXACT))
                    .forEach(column -> shapes.put(column, shape));
        }
        return shapes;
    }

    private static TypeShape next(Deque<Node> nodes) {
        Node node = nodes.remove();
        List<TypeShape> parts = new ArrayList<>();
        while (!nodes.isEmpty() && nodes.element().depth() > node.depth()) {
            parts.add(next(nodes));
        }
        if (parts.stream().allMatch(EXACT::equals)) {
            return parts.isEmpty() ? scalar(node) : EXACT;
        }
        return switch (node.category()) {
            case "d" -> parts.getFirst();
            case "c" -> new TypeShape.RowOf(parts);
            case "r", "m" -> new TypeShape.RangeOf(parts.getFirst());
            default -> new TypeShape.ArrayOf(parts.getFirst());
        };
    }

    /** A type loses something either by its modifier, or because its input accepts more than it can hold. */
    private static TypeShape scalar(Node node) {
        return switch (node.builtIn()) {
            case "" -> EXACT;
            case "money" -> within(node, "numeric", Kind.DECIMAL);
            // A numeric would not show how many digits were given.
            case "float4" -> within(node, "text", Kind.FLOAT);
            case "float8" -> within(node, "text", Kind.DOUBLE);
            case "jsonb" -> within(node, "text", Kind.JSON);
            case "name", "char" -> within(node, "text", Kind.TEXT);
            case "date" -> within(node, "timestamp", Kind.OTHER);
            default -> node.hasModifier() ? modified(node) : EXACT;
        };
    }

    private static TypeShape modified(Node node) {
        return switch (node.builtIn()) {
            case "numeric" -> within(node, "numeric", Kind.DECIMAL);
            case "varchar", "bpchar" -> within(node, "text", Kind.TEXT);
            case "time", "timetz", "timestamp", "timestamptz", "interval" ->
                new TypeShape.Scalar(node.type(), node.unmodifiedType(), Kind.OTHER, true);
            default -> within(node, node.unmodifiedType(), Kind.OTHER);
        };
    }

    private static TypeShape within(Node node, String wideType, Kind kind) {
        return new TypeShape.Scalar(node.type(), wideType, kind, false);
    }
}
