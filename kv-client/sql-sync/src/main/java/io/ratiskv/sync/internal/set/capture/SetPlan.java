package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.capture.ChangeTable;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.PositionTable;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.CaptureSetSettings;
import io.ratiskv.sync.internal.settings.TableSelection;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.ForeignKey;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.SetTrigger;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the capture of a set needs to know of its schema, as read from the catalog at one time.
 *
 * @param tables those that can be captured, by name
 * @param omissions the selected tables whose changes are not captured, by name
 * @param triggers those that the tables need
 * @param installed the job's triggers in the schema, by name
 */
record SetPlan(
        Dialect dialect,
        SetChanges changes,
        PositionTable positions,
        Map<String, CapturedTable> tables,
        Map<String, Omission> omissions,
        SchemaCatalog.Version version,
        List<SetTrigger> triggers,
        Map<String, SetTrigger.Found> installed,
        List<String> notes) {
    /** The names that gh-ost and pt-online-schema-change give the tables that they work with. */
    private static final Pattern HELPER_TABLE = Pattern.compile("_+(.+)_(?:gho|ghc|del|new|old)");

    /**
     * @param known the tables that the capture has published. If there are any, a table that cannot be captured is an
     *     omission, because it must not stop the others
     * @param published their descriptions, if the store is at hand
     * @param keepsGone whether a known table that no longer exists is an omission, and not simply absent
     * @throws JobBlockedException with all reasons why the set cannot be captured
     */
    static SetPlan read(
            Session session,
            CaptureSetSettings set,
            SchemaCatalog catalog,
            Set<String> known,
            Map<String, SourceTable> published,
            boolean keepsGone)
            throws SQLException {
        SetDialect sql = SetDialect.of(session.dialect());
        Set<String> existing = catalog.refresh(session);
        List<String> problems = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        Set<String> configured = new TreeSet<>(set.columns().keySet());
        configured.addAll(set.keys().keySet());
        configured.addAll(set.tables().excludedColumns().keySet());
        Map<String, CapturedTable> tables = new TreeMap<>();
        Map<String, String> refused = new TreeMap<>();
        Map<String, Omission> omissions = new TreeMap<>();
        Set<String> names = new TreeSet<>(existing);
        if (!sql.isPostgres() && set.tables().included().isEmpty()) {
            names.removeIf(name -> !known.contains(name) && isOnlineSchemaChange(name, existing));
        }
        for (String name : known) {
            // Tables that are gone do not count toward the limit of a set, unless the job names them.
            if (keepsGone && !existing.contains(name) && set.tables().wouldSelect(name)) {
                omissions.put(name, Omission.gone(set.name(), name));
                if (isNamed(set, name)) {
                    names.add(name);
                }
            }
        }
        Optional<String> goneWithSecrets = omissions.keySet().stream()
                .filter(name -> restrictsColumns(set, name))
                .findFirst();
        List<String> selected = set.tables().select(names, "schema " + catalog.schema(), configured, problems, notes);
        if (selected.size() > TableSelection.TABLES_MAX) {
            problems.add("the set has " + selected.size() + " tables, but at most " + TableSelection.TABLES_MAX
                    + " are supported; exclude some, or define several sets");
        }
        for (String name : selected) {
            try {
                if (existing.contains(name)) {
                    CapturedTable table =
                            CapturedTable.of(session.dialect(), set, catalog.table(session, name), published.get(name));
                    if (goneWithSecrets.isPresent()
                            && !restrictsColumns(set, name)
                            && table.mayBeRenamed(published.get(name))) {
                        throw new JobBlockedException("it may be the renamed table " + goneWithSecrets.get()
                                + ", whose columns the job restricts; move or remove that table's setting columns or"
                                + " exclude-columns");
                    }
                    tables.put(name, table);
                    notes.addAll(table.notes());
                }
            } catch (JobBlockedException e) {
                refused.put(name, String.valueOf(e.getMessage()));
            }
        }
        if (!sql.isPostgres()) {
            refuseUnobservedCascades(tables, refused);
        }
        refused.forEach((name, reason) -> {
            if (known.isEmpty()) {
                problems.add(reason);
            } else {
                omissions.put(name, Omission.blocked(name, "table " + name + " is not captured: " + reason));
            }
        });
        if (problems.isEmpty() && tables.isEmpty() && omissions.isEmpty()) {
            problems.add("schema " + catalog.schema() + " has no table to capture that the user can see; check the"
                    + " job's schema and the grants");
        }
        JobBlockedException.throwIfAny(problems);
        RelayTable changes = ChangeTable.of(set.name(), new TableName(catalog.schema(), ""));
        return new SetPlan(
                session.dialect(),
                new SetChanges(changes),
                new PositionTable(changes.name().sibling(PositionTable.NAME), set.name()),
                tables,
                omissions,
                catalog.version(set.tables()::wouldSelect).withStorage(session),
                sql.triggers(
                        session,
                        set.name(),
                        tables.values().stream().map(CapturedTable::subject).toList(),
                        changes.name()),
                sql.installedTriggers(session, set.name(), catalog.schema()),
                notes);
    }

    /** Returns whether the job's settings name a table. */
    static boolean isNamed(CaptureSetSettings set, String table) {
        return !set.tables().included().isEmpty()
                || TableSelection.setting(set.keys(), table).isPresent()
                || restrictsColumns(set, table);
    }

    private static boolean restrictsColumns(CaptureSetSettings set, String table) {
        return TableSelection.setting(set.columns(), table).isPresent()
                || !set.tables().excludedColumnsOf(table).isEmpty();
    }

    /** A lock on the copy that gh-ost is about to swap in could make it lose writes. */
    private static boolean isOnlineSchemaChange(String table, Set<String> existing) {
        Matcher helper = HELPER_TABLE.matcher(table);
        return helper.matches() && existing.contains(helper.group(1));
    }

    /**
     * Returns this plan with further omissions. On MySQL and MariaDB, they extend to the tables that their cascades
     * reach.
     */
    SetPlan with(Collection<Omission> further) {
        Map<String, Omission> all = new TreeMap<>(omissions);
        further.forEach(omission -> all.putIfAbsent(omission.table(), omission));
        if (!SetDialect.of(dialect).isPostgres()) {
            for (Omission omission : further) {
                tables.values().stream()
                        .filter(table -> ancestors(table).contains(omission.table()))
                        .forEach(table -> all.putIfAbsent(
                                table.name(),
                                new Omission(
                                        table.name(),
                                        List.of(),
                                        omission.cause(),
                                        "cascades into table " + table.name() + " are not recorded: "
                                                + omission.reason(),
                                        omission.remedy())));
            }
        }
        return new SetPlan(dialect, changes, positions, tables, all, version, triggers, installed, notes);
    }

    boolean vouchesFor(String table) {
        return tables.containsKey(table) && !omissions.containsKey(table);
    }

    /** Returns the tables whose changes are captured. */
    List<CapturedTable> captured() {
        return tables.values().stream()
                .filter(table -> vouchesFor(table.name()))
                .toList();
    }

    /** On MySQL and MariaDB, only a trigger of the parent can record the effects of a cascade. */
    private static void refuseUnobservedCascades(Map<String, CapturedTable> tables, Map<String, String> refused) {
        int before;
        do {
            before = tables.size();
            Set<TableName> captured =
                    tables.values().stream().map(table -> table.info().name()).collect(Collectors.toSet());
            for (CapturedTable table : tables.values()) {
                for (ForeignKey key : table.definition().constraints().foreignKeys()) {
                    if ((key.onDelete().changesChildren() || key.onUpdate().changesChildren())
                            && !captured.contains(key.parent())) {
                        refused.put(
                                table.name(),
                                "foreign key " + key.name() + " changes rows of table " + key.child()
                                        + " without firing a trigger, and its parent " + key.parent()
                                        + " is not in the set; capture the parent too, if only with the columns of its"
                                        + " key, or remove the foreign key's actions");
                    }
                }
            }
            tables.keySet().removeAll(refused.keySet());
        } while (tables.size() < before);
    }

    /** Returns the triggers that are missing or do not work, by the name of their table. */
    Map<String, List<SetTrigger>> missingTriggers() {
        return triggers.stream()
                .filter(trigger -> !omissions.containsKey(trigger.table()))
                .filter(trigger ->
                        found(trigger).filter(SetTrigger.Found::works).isEmpty())
                .collect(Collectors.groupingBy(SetTrigger::table, TreeMap::new, Collectors.toList()));
    }

    /** Returns the statements that install a trigger. After an online schema change, the old table has its name. */
    List<String> statements(SetTrigger trigger) {
        SetTrigger.Found namesake = installed.get(trigger.name());
        return namesake == null || namesake.table().equals(trigger.table())
                ? trigger.statements()
                : Stream.concat(Stream.of(namesake.drop()), trigger.statements().stream())
                        .toList();
    }

    /**
     * Returns the triggers that no table needs. Those of an omission stay, and so do functions without
     * triggers while there is one, because a restore that is in progress would fail without them.
     */
    List<SetTrigger.Found> obsoleteTriggers() {
        Set<String> needed = triggers.stream().map(SetTrigger::name).collect(Collectors.toSet());
        return installed.entrySet().stream()
                .filter(trigger -> !needed.contains(trigger.getKey()))
                .map(Map.Entry::getValue)
                .filter(found -> !omissions.containsKey(found.table())
                        && (omissions.isEmpty() || !found.stamp().isEmpty()))
                .toList();
    }

    /**
     * Returns the tables as the capture publishes them, by name. An omission keeps its known description but loses its
     * stamp, so the table is repaired when it returns.
     */
    Map<String, SourceTable> descriptions(Map<String, SourceTable> known) {
        Map<String, String> all = triggerStamps();
        Map<String, SourceTable> described = new TreeMap<>();
        captured()
                .forEach(table -> described.put(
                        table.name(),
                        table.describe(tables, all.getOrDefault(table.name(), ""), storageOf(table.name(), known))));
        known.values().stream()
                .filter(table -> omissions.containsKey(table.name()))
                .forEach(table -> described.put(table.name(), table.withoutStamp()));
        return described;
    }

    /** Returns a note if the session cannot see the storage of a table. */
    Optional<String> storageNote() {
        return !SetDialect.of(dialect).isPostgres()
                        && captured().stream()
                                .anyMatch(
                                        table -> version.storageOf(table.name()).isEmpty())
                ? Optional.of("without the privilege PROCESS, the capture does not notice that a table or partition is"
                        + " truncated or exchanged; grant it, or run 'kvctl sync repair' after such a change")
                : Optional.empty();
    }

    /** A session that cannot see the storage keeps the known one, so that a later session can compare it. */
    private String storageOf(String table, Map<String, SourceTable> known) {
        String seen = version.storageOf(table);
        SourceTable before = known.get(table);
        return seen.isEmpty() && before != null ? before.storage() : seen;
    }

    /** Returns, by table, a text that changes whenever its changes may have gone unrecorded. */
    Map<String, String> triggerStamps() {
        Map<String, String> stamps = new HashMap<>();
        for (SetTrigger trigger : triggers) {
            stamps.merge(
                    trigger.table(),
                    trigger.name() + found(trigger).map(SetTrigger.Found::stamp).orElse(""),
                    String::concat);
        }
        Map<String, String> all = new HashMap<>(stamps);
        if (!SetDialect.of(dialect).isPostgres()) {
            // While the triggers of an ancestor were missing, its cascades were not recorded.
            tables.forEach((name, table) -> ancestors(table)
                    .forEach(parent -> all.merge(name, stamps.getOrDefault(parent, ""), String::concat)));
        }
        return all;
    }

    /**
     * Returns whether, on MySQL and MariaDB, the triggers of an earlier plan still record all changes of a table. A new child
     * gives its ancestors other triggers, which are created before these are dropped.
     */
    boolean keepsTriggersOf(SetPlan earlier, CapturedTable table) {
        Set<String> involved = ancestors(table);
        involved.add(table.name());
        return !SetDialect.of(dialect).isPostgres()
                && involved.stream().allMatch(earlier::vouchesFor)
                && involved.stream().allMatch(name -> subject(name).equals(earlier.subject(name)))
                && earlier.triggers.stream()
                        .filter(trigger -> involved.contains(trigger.table()))
                        .allMatch(trigger -> found(trigger).equals(earlier.found(trigger)));
    }

    private Optional<SetTrigger.Subject> subject(String table) {
        return Optional.ofNullable(tables.get(table)).map(CapturedTable::subject);
    }

    /** Returns the tables whose cascades reach this one. */
    private Set<String> ancestors(CapturedTable table) {
        Set<String> ancestors = new TreeSet<>();
        Deque<CapturedTable> open = new ArrayDeque<>(List.of(table));
        while (!open.isEmpty()) {
            for (ForeignKey key : open.pop().definition().constraints().foreignKeys()) {
                CapturedTable parent = tables.get(key.parent().name());
                if (parent != null
                        && (key.onDelete().changesChildren() || key.onUpdate().changesChildren())
                        && ancestors.add(parent.name())) {
                    open.push(parent);
                }
            }
        }
        return ancestors;
    }

    private Optional<SetTrigger.Found> found(SetTrigger trigger) {
        return Optional.ofNullable(installed.get(trigger.name()))
                .filter(found -> found.table().equals(trigger.table()));
    }
}
