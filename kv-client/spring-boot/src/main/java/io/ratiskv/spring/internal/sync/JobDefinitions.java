package io.ratiskv.spring.internal.sync;

import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.KvSyncProperties;
import io.ratiskv.sync.Capture;
import io.ratiskv.sync.CaptureSet;
import io.ratiskv.sync.Conversion;
import io.ratiskv.sync.Follow;
import io.ratiskv.sync.FollowSet;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.OutboxTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Converts {@code ratis-kv.outbox.*} and {@code ratis-kv.sync.*} to jobs. Its methods throw a {@link KvSetupException}
 * that names the invalid property.
 */
final class JobDefinitions {
    private static final String OUTBOX = "ratis-kv.outbox";
    private static final String SYNC = "ratis-kv.sync";

    private final KvProperties properties;
    private final ListableBeanFactory beans;

    JobDefinitions(KvProperties properties, ListableBeanFactory beans) {
        this.properties = properties;
        this.beans = beans;
    }

    /** Returns the table of the {@code KvOutbox}. */
    OutboxTable outbox() {
        KvProperties.Outbox settings = properties.outbox();
        if (settings.name() == null) {
            throw new KvSetupException(
                    "The property " + OUTBOX + ".name is missing.",
                    "Set it to a name that is unique in the cluster, or remove the other properties of " + OUTBOX
                            + ".*.",
                    null);
        }
        return outbox(
                OUTBOX,
                settings.name(),
                new KvSyncProperties.Outbox(
                        settings.dataSource(),
                        settings.table(),
                        settings.createTables(),
                        settings.keepRelayed(),
                        null));
    }

    /** Returns the jobs that this process runs. */
    List<Job> jobs() {
        Map<String, String> pathsByName = new HashMap<>();
        List<Job> jobs = new ArrayList<>();
        if (properties.outbox().name() != null && properties.outbox().relay()) {
            jobs.add(outbox());
            pathsByName.put(properties.outbox().name(), OUTBOX + ".name");
        }
        KvSyncProperties sync = properties.sync();
        if (sync.enabled()) {
            sync.outboxes()
                    .forEach((name, settings) -> jobs.add(outbox(path("outboxes", name, pathsByName), name, settings)));
            sync.captures()
                    .forEach(
                            (name, settings) -> jobs.add(capture(path("captures", name, pathsByName), name, settings)));
            sync.follows()
                    .forEach((name, settings) -> jobs.add(follow(path("follows", name, pathsByName), name, settings)));
            sync.captureSets().keySet().forEach(name -> path("capture-sets", name, pathsByName));
            sync.followSets().keySet().forEach(name -> path("follow-sets", name, pathsByName));
            jobs.addAll(captureSets());
            jobs.addAll(followSets());
        }
        return jobs;
    }

    /** Returns the captures of sets, even if this process does not run them. */
    List<CaptureSet> captureSets() {
        return properties.sync().captureSets().entrySet().stream()
                .map(set -> captureSet(SYNC + ".capture-sets." + set.getKey(), set.getKey(), set.getValue()))
                .toList();
    }

    /** Returns the followers of sets, even if this process does not run them. */
    List<FollowSet> followSets() {
        return properties.sync().followSets().entrySet().stream()
                .map(set -> followSet(SYNC + ".follow-sets." + set.getKey(), set.getKey(), set.getValue()))
                .toList();
    }

    /** Returns the prefix of a job's properties, and checks that its name is unique. */
    private static String path(String section, String name, Map<String, String> pathsByName) {
        String path = SYNC + "." + section + "." + name;
        String other = pathsByName.putIfAbsent(name, path);
        if (other != null) {
            throw new KvSetupException(
                    other + " and " + path + " define two jobs with the same name.",
                    "Rename or remove one of them.",
                    null);
        }
        return path;
    }

    private OutboxTable outbox(String path, String name, KvSyncProperties.Outbox settings) {
        OutboxTable job = named(path, settings.dataSource(), pool -> OutboxTable.of(name, pool));
        job = with(job, path + ".keep-relayed", settings.keepRelayed(), OutboxTable::keepRelayed);
        job = with(job, path + ".require-binding", settings.requireBinding(), OutboxTable::requireBinding);
        return with(job, path + ".table", settings.table(), OutboxTable::table).createTables(settings.createTables());
    }

    private Capture capture(String path, String name, KvSyncProperties.Capture settings) {
        Capture job = named(path, settings.dataSource(), pool -> Capture.of(name, pool));
        job = with(job, path + ".table", settings.table(), Capture::table);
        job = with(job, path + ".columns", array(settings.columns()), Capture::columns);
        job = with(job, path + ".prefix", settings.prefix(), Capture::toPrefix);
        job = with(job, path + ".announce", settings.announce(), Capture::announce);
        job = with(job, path + ".repair-every", settings.repairEvery(), Capture::repairEvery);
        return job.triggers(settings.triggers())
                .continuousComparison(settings.continuousComparison())
                .createTables(settings.createTables());
    }

    private Follow follow(String path, String name, KvSyncProperties.Follow settings) {
        if ((settings.prefix() == null) == (settings.queue() == null)) {
            throw new KvSetupException(
                    path + " has " + (settings.prefix() == null ? "neither a prefix nor" : "both a prefix and")
                            + " a queue.",
                    "Set either " + path + ".prefix or " + path + ".queue.",
                    null);
        }
        Follow job = named(path, settings.dataSource(), pool -> Follow.of(name, pool));
        job = with(job, path + ".prefix", settings.prefix(), Follow::prefix);
        job = with(job, path + ".queue", settings.queue(), Follow::queue);
        job = with(job, path + ".table", settings.table(), Follow::toTable);
        job = with(job, path + ".columns", array(settings.columns()), Follow::columns);
        job = with(job, path + ".key", array(settings.key()), Follow::key);
        job = with(job, path + ".optional", array(settings.optional()), Follow::optional);
        job = with(job, path + ".ignore", array(settings.ignore()), Follow::ignore);
        job = with(job, path + ".base64", array(settings.base64()), Follow::base64);
        return job.continuousComparison(settings.continuousComparison()).createTables(settings.createTables());
    }

    private CaptureSet captureSet(String path, String name, KvSyncProperties.CaptureSet settings) {
        CaptureSet job = named(path, settings.dataSource(), pool -> CaptureSet.of(name, pool));
        job = with(job, path + ".schema", settings.schema(), CaptureSet::schema);
        job = with(job, path + ".tables", array(settings.tables()), CaptureSet::tables);
        job = with(job, path + ".exclude", array(settings.exclude()), CaptureSet::exclude);
        job = with(job, path + ".prefix", settings.prefix(), CaptureSet::toPrefix);
        job = withNames(job, path + ".columns", settings.columns(), CaptureSet::columns);
        job = withNames(job, path + ".exclude-columns", settings.excludeColumns(), CaptureSet::excludeColumns);
        job = withNames(job, path + ".keys", settings.keys(), CaptureSet::key);
        return job.continuousComparison(settings.continuousComparison()).createTables(settings.createTables());
    }

    private FollowSet followSet(String path, String name, KvSyncProperties.FollowSet settings) {
        String source = settings.source();
        if (source == null) {
            throw new KvSetupException(
                    "The property " + path + ".source is missing.", "Set it to the name of the set's capture.", null);
        }
        FollowSet job = named(path, settings.dataSource(), pool -> FollowSet.of(name, pool, name));
        job = with(job, path + ".source", source, (set, capture) -> FollowSet.of(name, set.pool(), capture));
        job = with(job, path + ".prefix", settings.prefix(), FollowSet::prefix);
        job = with(job, path + ".schema", settings.schema(), FollowSet::schema);
        job = with(job, path + ".tables", array(settings.tables()), FollowSet::tables);
        job = with(job, path + ".exclude", array(settings.exclude()), FollowSet::exclude);
        job = withNames(job, path + ".columns", settings.columns(), FollowSet::columns);
        job = withNames(job, path + ".exclude-columns", settings.excludeColumns(), FollowSet::excludeColumns);
        job = withEach(job, path + ".to-tables", settings.toTables(), FollowSet::toTable);
        for (Map.Entry<String, Map<String, String>> table : settings.toColumns().entrySet()) {
            job = withEach(
                    job,
                    path + ".to-columns." + table.getKey(),
                    table.getValue(),
                    (set, column, target) -> set.toColumn(table.getKey(), column, target));
        }
        for (String conversion : settings.convert()) {
            job = with(job, path + ".convert", conversion, (set, text) -> set.convert(conversion(text)));
        }
        for (Map.Entry<String, Map<String, List<String>>> table :
                settings.convertColumns().entrySet()) {
            job = withEach(job, path + ".convert-columns." + table.getKey(), table.getValue(), (set, column, texts) -> {
                FollowSet converted = set;
                for (String text : texts) {
                    converted = converted.convert(table.getKey(), column, conversion(text));
                }
                return converted;
            });
        }
        return job.continuousComparison(settings.continuousComparison()).createTables(settings.createTables());
    }

    private static Conversion conversion(String text) {
        List<String> names = Stream.of(Conversion.values())
                .map(each -> each.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .toList();
        if (!names.contains(text.toLowerCase(Locale.ROOT).replace('_', '-'))) {
            throw new IllegalArgumentException("'" + text + "' is not one of " + names);
        }
        return Conversion.valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    private interface KeyedSetting<J, V> {
        J apply(J job, String key, V value);
    }

    private static <J, V> J withEach(J job, String property, Map<String, V> values, KeyedSetting<J, V> set) {
        J result = job;
        for (Map.Entry<String, V> entry : values.entrySet()) {
            result = with(
                    result,
                    property + "." + entry.getKey(),
                    entry.getValue(),
                    (before, value) -> set.apply(before, entry.getKey(), value));
        }
        return result;
    }

    private static <J> J withNames(
            J job, String property, Map<String, List<String>> lists, KeyedSetting<J, String[]> set) {
        return withEach(job, property, lists, (to, table, names) -> set.apply(to, table, names.toArray(String[]::new)));
    }

    private <J> J named(String path, @Nullable String dataSource, Function<DataSource, J> create) {
        DataSource pool = pool(path, dataSource);
        try {
            return create.apply(pool);
        } catch (IllegalArgumentException invalid) {
            throw new KvSetupException(
                    path + " has an invalid name: " + invalid.getMessage(), "Choose another name.", invalid);
        }
    }

    private static <J, V> J with(J job, String property, @Nullable V value, BiFunction<J, V, J> set) {
        try {
            return value == null ? job : set.apply(job, value);
        } catch (IllegalArgumentException invalid) {
            throw new KvSetupException(
                    property + " has an invalid value: " + invalid.getMessage(), "Correct " + property + ".", invalid);
        }
    }

    private static String @Nullable [] array(@Nullable List<String> names) {
        return names == null ? null : names.toArray(String[]::new);
    }

    private DataSource pool(String path, @Nullable String bean) {
        if (bean != null && beans.containsBean(bean) && beans.isTypeMatch(bean, DataSource.class)) {
            return beans.getBean(bean, DataSource.class);
        }
        DataSource unique =
                bean == null ? beans.getBeanProvider(DataSource.class).getIfUnique() : null;
        if (unique != null) {
            return unique;
        }
        List<String> all = List.of(beans.getBeanNamesForType(DataSource.class));
        if (all.isEmpty()) {
            throw new KvSetupException(
                    path + ".* is set, but the application has no DataSource bean.",
                    "Configure a database with spring.datasource.*, or remove " + path + ".*.",
                    null);
        }
        throw new KvSetupException(
                bean == null
                        ? path + ".data-source is missing, and no DataSource bean is primary."
                        : path + ".data-source=" + bean + " names no bean of type DataSource.",
                "Set " + path + ".data-source to one of " + all + ".",
                null);
    }
}
