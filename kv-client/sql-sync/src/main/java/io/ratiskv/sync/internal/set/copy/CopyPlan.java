package io.ratiskv.sync.internal.set.copy;

import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.row.FieldNames;
import io.ratiskv.sync.internal.row.FieldNotes;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.settings.TableSelection;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Digests;
import io.ratiskv.sync.internal.sql.ForeignKey;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the follower of a set needs to know of its source and its target, as read at one time.
 *
 * @param tables by the folder of their keys
 * @param existing the qualified names of all tables in the target's schema
 * @param foreignKeys those of these tables, and those of other tables that refer to them
 * @param sources see {@code Marker.tables}
 * @param definition a digest of the tables' definitions
 * @param omissions those of the marker that the plan was made for
 * @param unused the source's tables that the follower does not use
 * @param awaited the pending ones of them that the follower uses. It cannot move while there is one
 */
public record CopyPlan(
        Map<String, CopiedTable> tables,
        Set<String> existing,
        List<ForeignKey> foreignKeys,
        String sources,
        String definition,
        SchemaCatalog.Version version,
        List<Omission> omissions,
        List<Omission> awaited,
        Set<String> unused,
        List<String> notes) {
    private static final int DEFINITION_DIGITS = 32;

    private static final Set<String> INBOX_COLUMNS = Set.of("id", "state", "answer", "changed_ms");
    private static final Set<String> FENCE_COLUMNS = Set.of("resource", "newest");

    /**
     * What the store records of a follower.
     *
     * @param known the source's tables that the follower has written. If there are any, another table that the target lacks
     *     is left out, because a new table must not stop the others
     * @param followed those of them that the copy includes now. Only a restore is expected to remove one before the source
     *     does, so the follower does not go on without it
     * @param written by table, the source's columns that the copy includes or is loading
     * @param accepted the losses that its operator has accepted
     */
    public record Past(
            Set<String> known, Set<String> followed, Map<String, List<String>> written, Set<SetPart> accepted) {}

    /**
     * The follower <em>uses</em> a selected table or column if the target has it or the job lists it. Each of these is
     * followed, awaited, frozen or a problem.
     *
     * @throws JobBlockedException with all reasons why the target cannot follow the set
     */
    public static CopyPlan read(
            Session session,
            FollowSetSettings follow,
            SchemaCatalog catalog,
            Map<String, SourceTable> sources,
            List<Omission> omissions,
            Past past)
            throws SQLException {
        Set<String> known = past.known();
        LostParts lost = new LostParts(follow, past);
        Set<String> existing = catalog.refresh(session);
        List<String> problems = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        Map<String, List<Omission>> omissionsOfTables =
                omissions.stream().collect(Collectors.groupingBy(Omission::table));
        Set<String> names = new TreeSet<>(sources.keySet());
        names.addAll(omissionsOfTables.keySet());
        List<String> selected = select(follow, names, problems, notes);
        List<Omission> used = new ArrayList<>();
        Map<String, String> targets = targets(follow, selected, existing, problems);
        Map<String, CopiedTable> tables = new TreeMap<>();
        List<String> absent = new ArrayList<>();
        for (String name : selected) {
            String target = targets.get(name);
            SourceTable source = sources.get(name);
            List<Omission> own = omissionsOfTables.getOrDefault(name, List.of());
            boolean isListed = !follow.tables().included().isEmpty();
            if (!past.written().containsKey(name)
                    && ((source != null && isSkipped(follow, name, source.columnNames()))
                            || (target != null
                                    && isSkipped(
                                            follow,
                                            name,
                                            catalog.table(session, target).info().columns().stream()
                                                    .map(Column::name)
                                                    .toList())))) {
                if (targets.remove(name) != null) {
                    notes.add(skippedNote(name));
                }
                continue;
            }
            boolean isGone = own.stream().anyMatch(Omission::isTableGone);
            if (target != null || isListed) {
                if (isGone) {
                    lost.addTable(name, true);
                } else {
                    own.stream()
                            .filter(omission -> omission.columns().isEmpty())
                            .forEach(used::add);
                }
            }
            if (source == null || isGone) {
                continue;
            }
            if (target == null) {
                if (isListed
                        || known.isEmpty()
                        || (past.followed().isEmpty() ? known : past.followed()).contains(name)) {
                    absent.add(name);
                    if (isSkipped(follow, name, source.columnNames())) {
                        problems.add("ddl generates the inbox or fences " + name + " only if the follower names"
                                + " them; add 'to-tables: {" + name + ": " + name + "}', or exclude the table");
                    }
                } else {
                    notes.add("the new table " + name + " is not followed: "
                            + noTables(follow, catalog.schema(), List.of(name)));
                }
                continue;
            }
            if (own.stream().anyMatch(omission -> omission.columns().isEmpty() && omission.needsOperator())) {
                // Its description may be outdated.
                continue;
            }
            try {
                CopiedTable table = CopiedTable.of(session.dialect(), follow, source, catalog.table(session, target));
                tables.put(table.folder(), table);
                notes.addAll(table.notes());
                lost.addColumnsOf(table, own);
                own.stream()
                        .filter(omission -> table.mappings().stream()
                                .anyMatch(mapping -> omission.columns()
                                        .contains(mapping.source().name())))
                        .forEach(used::add);
                if (!table.ignored().isEmpty()) {
                    notes.add("table " + table.name() + " lacks the source's columns " + table.ignored());
                }
            } catch (JobBlockedException e) {
                // Any other table may be the application's own.
                String remedy = known.contains(name) ? regeneration(follow.name()) : "";
                e.problems().forEach(problem -> problems.add(problem + remedy));
            }
        }
        used.stream()
                .filter(Omission::needsOperator)
                .forEach(omission -> problems.add("in capture " + follow.source() + ", " + omission.reason()
                        + (known.contains(omission.table())
                                ? ""
                                : ". If the follower does not need the table, exclude it")));
        if (!absent.isEmpty()) {
            problems.add(noTables(follow, catalog.schema(), absent));
        }
        Set<String> free = new TreeSet<>(existing);
        targets.values().forEach(free::remove);
        known.stream()
                .filter(name -> !names.contains(name) && follow.tables().wouldSelect(name))
                .filter(name ->
                        !targets(follow, List.of(name), free, new ArrayList<>()).isEmpty())
                .forEach(name -> lost.addTable(name, false));
        lost.problem().ifPresent(problems::add);
        if (lost.problem().isPresent()
                || used.stream().anyMatch(one -> one.needsOperator() && one.remedy() == Remedy.SEND)) {
            throw new JobBlockedException(problems).offering(Remedy.SEND);
        }
        JobBlockedException.throwIfAny(problems);
        lost.note().ifPresent(note -> notes.add(0, note));
        return new CopyPlan(
                tables,
                existing.stream()
                        .map(name -> new TableName(catalog.schema(), name).toString())
                        .collect(Collectors.toSet()),
                foreignKeys(session, catalog.schema(), tables.values()),
                SourceTable.digest(sources.values()),
                digest(tables.values().stream().map(CopiedTable::definition)),
                catalog.version(any -> true),
                omissions,
                used,
                names.stream()
                        .filter(name -> !targets.containsKey(name)
                                && (follow.tables().included().isEmpty() || !selected.contains(name)))
                        .collect(Collectors.toSet()),
                notes);
    }

    /** Returns the sentence that ends a problem with a copied table. Its remedy works after any migration. */
    public static String regeneration(String job) {
        return ". For a generated table, you can instead drop it and run the output of 'kvctl sync ddl FILE " + job
                + " --tables'";
    }

    /** Each service has its own inbox and fences. It chooses their names, so only their columns identify them. */
    private static boolean isSkipped(FollowSetSettings follow, String table, List<String> columns) {
        Set<String> names =
                columns.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
        return (names.equals(INBOX_COLUMNS) || names.equals(FENCE_COLUMNS)) && !isNamed(follow, table);
    }

    private static String skippedNote(String table) {
        return "table " + table + " is skipped, because it holds a service's own inbox or fences; exclude it, or to"
                + " copy it, name it in the follower's tables or to-tables";
    }

    /** Returns whether a plan for this marker would be the same, unless the target has changed. */
    public boolean fits(Marker marker) {
        return marker.tables().equals(sources) && decisive(marker.omissions()).equals(decisive(omissions));
    }

    /** The load of a table that the target lacks concerns no plan. */
    private List<Omission> decisive(List<Omission> all) {
        return all.stream()
                .filter(omission -> omission.needsOperator() || !unused.contains(omission.table()))
                .toList();
    }

    /** Returns the value of {@link #definition} for the definitions of its tables, in any order. */
    public static String digest(Stream<String> definitions) {
        return Digests.of(definitions.sorted().toList().toString(), DEFINITION_DIGITS);
    }

    /** Returns the names of the source's tables that a new follower with these settings follows. */
    public static List<String> select(
            FollowSetSettings follow, Map<String, SourceTable> sources, List<String> problems, List<String> notes) {
        List<String> selected = new ArrayList<>(select(follow, sources.keySet(), problems, notes));
        sources.forEach((name, source) -> {
            if (isSkipped(follow, name, source.columnNames()) && selected.remove(name)) {
                notes.add(skippedNote(name));
            }
        });
        return selected;
    }

    private static List<String> select(
            FollowSetSettings follow, Set<String> names, List<String> problems, List<String> notes) {
        return follow.tables().select(names, "set " + follow.source(), configured(follow), problems, notes);
    }

    private static Set<String> configured(FollowSetSettings follow) {
        return Stream.of(follow.targets(), follow.columns(), follow.renamed(), follow.converted())
                .flatMap(setting -> setting.keySet().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A name in the job's settings counts as misspelled once the set no longer has that table. */
    static boolean isNamed(FollowSetSettings follow, String table) {
        return Stream.of(
                        follow.tables().included(),
                        configured(follow),
                        follow.tables().excludedColumns().keySet())
                .anyMatch(names -> TableSelection.find(names, table).isPresent());
    }

    /** Returns the existing table for each selected table of the source that has one. */
    public static Map<String, String> targets(
            FollowSetSettings follow, List<String> selected, Set<String> existing, List<String> problems) {
        Map<String, String> targets = new HashMap<>();
        Set<String> free = new TreeSet<>(existing);
        List<String> unnamed = new ArrayList<>();
        for (String name : selected) {
            Optional<String> wanted = TableSelection.setting(follow.targets(), name);
            if (wanted.isEmpty()) {
                unnamed.add(name);
            }
            wanted.flatMap(target -> TableSelection.find(existing, target)).ifPresent(target -> {
                if (free.remove(target)) {
                    targets.put(name, target);
                } else {
                    problems.add("the job writes two tables to " + target + "; give each its own");
                }
            });
        }
        FieldNames.match(unnamed, free).fieldOfColumn().forEach((target, name) -> targets.put(name, target));
        return targets;
    }

    private static String noTables(FollowSetSettings follow, String schema, List<String> names) {
        return "schema " + schema + " has no table that the user can see for "
                + FieldNotes.shortened(String.join(", ", names))
                + ". If a restore is in progress, the follower continues after it. Otherwise run the output of 'kvctl sync"
                + " ddl FILE " + follow.name() + " --tables', or exclude what is not needed";
    }

    private static List<ForeignKey> foreignKeys(Session session, String schema, Collection<CopiedTable> tables)
            throws SQLException {
        SetDialect sql = SetDialect.of(session.dialect());
        Set<TableName> names = tables.stream().map(CopiedTable::name).collect(Collectors.toSet());
        List<ForeignKey> keys = new ArrayList<>();
        tables.forEach(table -> keys.addAll(table.target().constraints().foreignKeys()));
        for (Map.Entry<TableName, Set<String>> child :
                sql.children(session, schema).entrySet()) {
            if (!names.contains(child.getKey())
                    && child.getValue().stream().anyMatch(parent -> names.contains(new TableName(schema, parent)))) {
                sql.constraints(session, child.getKey()).foreignKeys().stream()
                        .filter(key -> names.contains(key.parent()))
                        .forEach(keys::add);
            }
        }
        if (!keys.isEmpty()) {
            sql.cannotSeeForeignKeys(session, schema).ifPresent(problem -> {
                throw new JobBlockedException(problem);
            });
        }
        return keys;
    }

    public Optional<CopiedTable> table(TableName name) {
        return tables.values().stream()
                .filter(table -> table.name().equals(name))
                .findFirst();
    }

    /** Groups the tables that refer to each other in a cycle, and returns each group after those that it refers to. */
    public List<List<CopiedTable>> parentsFirst() {
        Map<TableName, List<ForeignKey>> outgoing =
                foreignKeys.stream().collect(Collectors.groupingBy(ForeignKey::child));
        // The tables of a cycle have the same ancestors, and a child outside it has more.
        Map<Set<TableName>, List<CopiedTable>> groups = new LinkedHashMap<>();
        for (CopiedTable table : tables.values()) {
            Set<TableName> ancestors = new HashSet<>(Set.of(table.name()));
            Deque<TableName> open = new ArrayDeque<>(ancestors);
            while (!open.isEmpty()) {
                outgoing.getOrDefault(open.pop(), List.of()).stream()
                        .map(ForeignKey::parent)
                        .filter(ancestors::add)
                        .forEach(open::push);
            }
            groups.computeIfAbsent(ancestors, any -> new ArrayList<>()).add(table);
        }
        return groups.entrySet().stream()
                .sorted(Comparator.comparingInt(group -> group.getKey().size()))
                .map(Map.Entry::getValue)
                .toList();
    }
}
