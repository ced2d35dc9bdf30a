package io.ratiskv.sync.internal.set.ddl;

import static java.util.Objects.requireNonNull;

import io.ratiskv.sync.TargetSchema;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.set.copy.CopyPlan;
import io.ratiskv.sync.internal.set.copy.CopyState;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.settings.TableSelection;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Derives the tables of a set's target from those of its source. Tables that exist are left as they are. */
public final class SetDdl {
    private final Session session;
    private final Dialect dialect;
    private final SetDialect product;
    private final FollowSetSettings follow;
    private final SchemaCatalog catalog;
    private final Map<String, DdlTable> tables = new TreeMap<>();
    private final Set<DdlTable> existing = new HashSet<>();
    private final List<String> statements = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private SetDdl(Session session, FollowSetSettings follow) {
        this.session = session;
        this.dialect = session.dialect();
        this.product = SetDialect.of(dialect);
        this.follow = follow;
        this.catalog = new SchemaCatalog(follow.schema());
    }

    /**
     * @throws JobBlockedException with all reasons why the job's settings or the source's names do not allow such
     *     tables
     */
    public static TargetSchema of(FollowSetSettings follow, Map<String, SourceTable> sources, TargetSchema.Style style)
            throws SQLException {
        if (sources.isEmpty()) {
            throw new JobBlockedException("the prefix " + follow.prefix() + " has no tables: capture "
                    + follow.source() + " has never run, or has another name or prefix; start it, or define both jobs"
                    + " together");
        }
        return new Database(follow.pool()).transaction(session -> new SetDdl(session, follow).plan(sources, style));
    }

    private TargetSchema plan(Map<String, SourceTable> sources, TargetSchema.Style style) throws SQLException {
        Set<String> names = catalog.refresh(session);
        select(sources, names, style);
        List<String> foreignKeys = complete();
        if (names.isEmpty() && !follow.schema().isEmpty()) {
            createSchema();
        }
        CopyState copy = CopyState.of(session, follow);
        statements.add(copy.createTable(dialect));
        statements.add(session.grantStatement(String.join(", ", CopyState.PRIVILEGES), copy.table()));
        statements.addAll(product.followerGrants(session, catalog.schema()));
        for (DdlTable table : tables.values()) {
            if (!existing.contains(table)) {
                statements.addAll(table.statements());
                notes.addAll(table.notes);
            }
            statements.add(session.grantStatement("SELECT, INSERT, UPDATE, DELETE", table.name));
        }
        statements.addAll(foreignKeys);
        addRemarks();
        return new TargetSchema(statements, notes);
    }

    /** Chooses the types and constraints, and returns the statements that add foreign keys. */
    private List<String> complete() throws SQLException {
        Set<String> types = product.isPostgres() ? PostgresDdlTypes.available(session) : Set.of();
        Map<String, ExactTable> related = new TreeMap<>();
        tables.forEach((name, table) -> {
            if (table instanceof WideTable wide) {
                wide.chooseTypes(types);
            } else {
                related.put(name, (ExactTable) table);
            }
        });
        ExactSchema schema = new ExactSchema(session, follow, catalog, related, existing);
        List<String> foreignKeys = schema.plan();
        notes.addAll(schema.notes);
        return foreignKeys;
    }

    private void select(Map<String, SourceTable> sources, Set<String> names, TargetSchema.Style style) {
        List<String> problems = new ArrayList<>();
        List<String> selected = CopyPlan.select(follow, sources, problems, notes);
        Map<String, String> found = CopyPlan.targets(follow, selected, names, problems);
        Set<String> used = new HashSet<>();
        for (String name : selected) {
            String target = found.getOrDefault(
                    name, TableSelection.setting(follow.targets(), name).orElse(name));
            SourceTable source = requireNonNull(sources.get(name));
            TableName qualified = new TableName(catalog.schema(), target);
            DdlTable table = switch (style) {
                case WIDE -> new WideTable(dialect, follow, source, qualified, problems);
                case EXACT -> new ExactTable(dialect, follow, source, qualified, problems);
            };
            tables.put(name, table);
            if (!used.add(target)) {
                problems.add("the job writes two tables to " + target + "; give each its own");
            } else if (found.containsKey(name)) {
                existing.add(table);
            } else {
                table.checkNames(problems);
            }
        }
        JobBlockedException.throwIfAny(problems);
        if (!existing.isEmpty()) {
            notes.add("these tables exist, and stay as they are: "
                    + tables.values().stream()
                            .filter(existing::contains)
                            .map(table -> table.name.name())
                            .collect(Collectors.joining(", ")));
        }
    }

    /** Even with IF NOT EXISTS, creating a schema needs a privilege that the owner of an existing one may lack. */
    private void createSchema() throws SQLException {
        String schema = dialect.quote(catalog.schema());
        String query = product.isPostgres()
                ? "SELECT 1 FROM pg_namespace WHERE nspname = ?"
                : "SELECT 1 FROM information_schema.schemata WHERE schema_name = ?";
        if (!session.any(query, catalog.schema())) {
            statements.add("CREATE SCHEMA IF NOT EXISTS " + schema);
            if (product.isPostgres()) {
                statements.add("GRANT USAGE ON SCHEMA " + schema + " TO " + dialect.grantee(session));
            }
        }
    }

    /** Adds one note for all columns with the same remark. */
    private void addRemarks() {
        Map<String, List<String>> columns = new LinkedHashMap<>();
        tables.values().stream()
                .filter(table -> !existing.contains(table))
                .flatMap(table -> table.columns.stream())
                .filter(column -> !column.type.remark().isEmpty())
                .forEach(column -> columns.computeIfAbsent(column.type.remark(), any -> new ArrayList<>())
                        .add(column.toString()));
        columns.forEach((remark, names) -> notes.add("in " + String.join(", ", names) + ", " + remark));
    }
}
