package io.ratiskv.sync.internal.set.follow;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.set.copy.CopiedTable;
import io.ratiskv.sync.internal.set.copy.CopyPlan;
import io.ratiskv.sync.internal.set.copy.SetPart;
import io.ratiskv.sync.internal.settings.TableSelection;
import io.ratiskv.sync.internal.sql.Incarnation;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tables that the follower of a set has filled, by the names of their sources. It is a key in the store, so that a
 * restore of the database leaves it alone.
 */
record FilledTables(Map<String, Entry> tables) {
    /** With longer lists of columns, only the first of each table is recorded. */
    private static final int VALUE_BYTES_MAX = 1024 * 1024;

    /**
     * @param created see {@link Incarnation#created}
     * @param definition see {@link CopiedTable#definition}; empty unless the table is loaded and followed
     * @param folder that of its keys; empty if release 0.4 or 0.5 has written the entry
     * @param columns the source's columns that are written; empty unless the table is followed or being loaded
     * @param origin see {@link SourceTable#created}; empty if it is not known, or the follower excludes the table
     * @param isPresumed whether the table was taken only because it was empty, although it has columns of its own
     */
    record Entry(
            String target,
            String created,
            String definition,
            String folder,
            List<String> columns,
            String origin,
            boolean isPresumed) {
        static Entry of(CopiedTable table, String definition, boolean isPresumed) {
            return new Entry(
                    table.name().toString(),
                    table.target().incarnation().created(),
                    definition,
                    table.folder(),
                    table.mappings().stream()
                            .map(mapping -> mapping.source().name())
                            .toList(),
                    table.source().created(),
                    isPresumed);
        }
    }

    static FilledTables read(Kv db, String job) {
        Map<String, Entry> tables = new TreeMap<>();
        String key = JobKeys.tablesKey(job);
        try {
            db.get(key)
                    .map(KeyValue::value)
                    .map(Json::parseObject)
                    .orElse(Map.of())
                    .forEach((name, json) -> {
                        Map<String, Object> fields = Json.object(json);
                        tables.put(
                                name,
                                new Entry(
                                        Json.string(fields.get("target")),
                                        Json.string(fields.get("created")),
                                        Json.string(fields.get("definition")),
                                        Json.string(fields.getOrDefault("folder", "")),
                                        Json.array(fields.getOrDefault("columns", List.of())).stream()
                                                .map(Json::string)
                                                .toList(),
                                        Json.string(fields.getOrDefault("origin", "")),
                                        Boolean.TRUE.equals(fields.get("presumed"))));
                    });
        } catch (IllegalArgumentException e) {
            throw JobBlockedException.nameTaken(
                    "the name " + job + " belongs to another kind of job, which has written the key " + key + " ("
                            + e.getMessage() + "); choose another name");
        }
        return new FilledTables(tables);
    }

    /** Completes the entries of earlier releases. For those, what the set no longer describes is already decided. */
    FilledTables upgraded(SetKeys keys, Map<String, SourceTable> sources) {
        Map<String, Entry> all = new TreeMap<>(tables);
        all.replaceAll((name, entry) -> {
            if (!entry.folder().isEmpty()) {
                return entry;
            }
            SourceTable source = sources.get(name);
            List<String> columns = source == null || entry.definition().isEmpty()
                    ? List.of()
                    : Stream.concat(source.columnNames().stream(), source.lost().stream())
                            .toList();
            return new Entry(
                    entry.target(),
                    entry.created(),
                    entry.definition(),
                    keys.folder(name),
                    columns,
                    source == null ? "" : source.created(),
                    false);
        });
        return new FilledTables(all);
    }

    CopyPlan.Past past(SetKeys keys, AcceptedLosses accepted) {
        Map<String, List<String>> written = new TreeMap<>();
        tables.forEach((name, entry) -> {
            if (!entry.columns().isEmpty() && entry.folder().equals(keys.folder(name))) {
                written.put(name, entry.columns());
            }
        });
        return new CopyPlan.Past(tables.keySet(), followed(), written, accepted.parts());
    }

    /** Returns the tables, and their written columns. */
    Stream<SetPart> parts() {
        return tables.entrySet().stream()
                .flatMap(table -> Stream.concat(Stream.of(""), table.getValue().columns().stream())
                        .map(column -> new SetPart(table.getKey(), column)));
    }

    /** Returns these tables after a load of the plan's. The others stay the follower's while they exist. */
    FilledTables loaded(CopyPlan plan, TableSelection selection) {
        Map<String, Entry> all = new TreeMap<>();
        tables.forEach((name, entry) -> all.put(
                name,
                new Entry(
                        entry.target(),
                        entry.created(),
                        "",
                        entry.folder(),
                        List.of(),
                        selection.wouldSelect(name) ? entry.origin() : "",
                        entry.isPresumed())));
        all.values().removeIf(entry -> !plan.existing().contains(entry.target()));
        plan.tables()
                .values()
                .forEach(table ->
                        all.put(table.source().name(), Entry.of(table, table.definition(), isPresumed(table))));
        return new FilledTables(all);
    }

    /** Returns these tables and further ones that are about to be loaded. */
    FilledTables claiming(Collection<CopiedTable> further, Predicate<CopiedTable> isPresumed) {
        Map<String, Entry> all = new TreeMap<>(tables);
        further.forEach(table -> all.put(table.source().name(), Entry.of(table, "", isPresumed.test(table))));
        return new FilledTables(all);
    }

    /** Returns the tables that were followed when the copy last caught up. */
    Set<String> followed() {
        return tables.entrySet().stream()
                .filter(table -> !table.getValue().definition().isEmpty())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    Optional<Entry> of(CopiedTable table) {
        return Optional.ofNullable(tables.get(table.source().name()))
                .filter(entry -> entry.target().equals(table.name().toString()));
    }

    boolean isPresumed(CopiedTable table) {
        return !table.isWhollyWritten() && of(table).filter(Entry::isPresumed).isPresent();
    }

    /** Returns whether both sides have created the table again since it was filled. */
    boolean isRecreated(CopiedTable table) {
        return of(table)
                .filter(entry -> !entry.origin().isEmpty()
                        && !entry.origin().equals(table.source().created())
                        && !entry.created().equals(table.target().incarnation().created())
                        // On MySQL, a migration that gives the rows new keys also counts as a creation.
                        && entry.columns().containsAll(table.source().key()))
                .isPresent();
    }

    /**
     * A followed table may be replaced by a restore. Any other that was replaced may now be the application's, and a
     * frozen one is no copy of a new table of its name.
     */
    boolean owns(CopiedTable table) {
        return of(table)
                .filter(entry -> !entry.columns().isEmpty()
                        || entry.origin().isEmpty()
                        || entry.origin().equals(table.source().created()))
                .filter(entry -> !entry.definition().isEmpty()
                        || entry.created().equals(table.target().incarnation().created()))
                .isPresent();
    }

    /**
     * Returns the tables that must be compared with their keys.
     *
     * @param definition that with which the database was written. This record counts only if it is the same
     */
    List<CopiedTable> changed(CopyPlan plan, String definition) {
        if (definition.equals(plan.definition())) {
            return List.of();
        }
        boolean isCurrent = definition.equals(
                CopyPlan.digest(tables.values().stream().map(Entry::definition).filter(text -> !text.isEmpty())));
        return plan.tables().values().stream()
                .filter(table ->
                        !isCurrent || !of(table).map(Entry::definition).equals(Optional.of(table.definition())))
                .toList();
    }

    void write(KvClient db, String job) {
        Bytes whole = encode(Long.MAX_VALUE);
        StoreCalls.commit(
                db,
                Txn.of(Put.of(
                        Bytes.of(JobKeys.tablesKey(job)), whole.length() <= VALUE_BYTES_MAX ? whole : encode(1))));
    }

    private Bytes encode(long columnsMax) {
        Map<String, Object> json = new TreeMap<>();
        tables.forEach((name, entry) -> json.put(
                name,
                new TreeMap<>(Map.of(
                        "target",
                        entry.target(),
                        "created",
                        entry.created(),
                        "definition",
                        entry.definition(),
                        "origin",
                        entry.origin(),
                        "presumed",
                        entry.isPresumed(),
                        "folder",
                        entry.folder(),
                        "columns",
                        entry.columns().stream().limit(columnsMax).toList()))));
        return Json.write(json);
    }
}
