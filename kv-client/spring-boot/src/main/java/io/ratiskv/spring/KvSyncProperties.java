package io.ratiskv.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code ratis-kv.sync.*}, which define jobs by name. A null value selects the default of
 * {@code kv-sql-sync}; for {@code dataSource}, which is a bean name, it selects the only or primary bean.
 *
 * @param enabled whether this process runs these jobs
 * @param outboxes the relays of outboxes that other programs write
 * @param captures the jobs that keep a table in the store
 * @param follows the jobs that keep a prefix or a queue in a table
 * @param captureSets the jobs that keep a set of tables in the store
 * @param followSets the jobs that keep a copy of such a set
 */
public record KvSyncProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue Map<String, Outbox> outboxes,
        @DefaultValue Map<String, Capture> captures,
        @DefaultValue Map<String, Follow> follows,
        @DefaultValue Map<String, CaptureSet> captureSets,
        @DefaultValue Map<String, FollowSet> followSets) {
    /**
     * The properties {@code ratis-kv.sync.outboxes.NAME.*}; {@code io.ratiskv.sync.OutboxTable} describes them.
     *
     * @param requireBinding has no effect, and cannot be false. It is bound because it may be a job's only property
     */
    public record Outbox(
            @Nullable String dataSource,
            @Nullable String table,
            @DefaultValue("true") boolean createTables,
            @Nullable Duration keepRelayed,
            @Nullable Boolean requireBinding) {}

    /** The properties {@code ratis-kv.sync.captures.NAME.*}; {@code io.ratiskv.sync.Capture} describes them. */
    public record Capture(
            @Nullable String dataSource,
            @Nullable String table,
            @Nullable List<String> columns,
            @Nullable String prefix,
            @Nullable String announce,
            @DefaultValue("true") boolean triggers,
            @Nullable Duration repairEvery,
            @DefaultValue("true") boolean createTables,
            @DefaultValue("true") boolean continuousComparison) {}

    /** The properties {@code ratis-kv.sync.follows.NAME.*}; {@code io.ratiskv.sync.Follow} describes them. */
    public record Follow(
            @Nullable String dataSource,
            @Nullable String prefix,
            @Nullable String queue,
            @Nullable String table,
            @Nullable List<String> columns,
            @Nullable List<String> key,
            @DefaultValue("true") boolean createTables,
            @Nullable List<String> optional,
            @Nullable List<String> ignore,
            @Nullable List<String> base64,
            @DefaultValue("true") boolean continuousComparison) {}

    /** The properties {@code ratis-kv.sync.capture-sets.NAME.*}; {@code io.ratiskv.sync.CaptureSet} describes them. */
    public record CaptureSet(
            @Nullable String dataSource,
            @Nullable String schema,
            @Nullable List<String> tables,
            @Nullable List<String> exclude,
            @DefaultValue Map<String, List<String>> columns,
            @DefaultValue Map<String, List<String>> keys,
            @Nullable String prefix,
            @DefaultValue("true") boolean continuousComparison,
            @DefaultValue("true") boolean createTables,
            @DefaultValue Map<String, List<String>> excludeColumns) {}

    /** The properties {@code ratis-kv.sync.follow-sets.NAME.*}; {@code io.ratiskv.sync.FollowSet} describes them. */
    public record FollowSet(
            @Nullable String dataSource,
            @Nullable String source,
            @Nullable String prefix,
            @Nullable String schema,
            @Nullable List<String> tables,
            @Nullable List<String> exclude,
            @DefaultValue Map<String, List<String>> columns,
            @DefaultValue Map<String, String> toTables,
            @DefaultValue Map<String, Map<String, String>> toColumns,
            @DefaultValue List<String> convert,
            @DefaultValue Map<String, Map<String, List<String>>> convertColumns,
            @DefaultValue("true") boolean continuousComparison,
            @DefaultValue("true") boolean createTables,
            @DefaultValue Map<String, List<String>> excludeColumns) {}

    /** Returns whether a set is defined. Its positions work even if this process does not run its job. */
    public boolean hasSets() {
        return !captureSets.isEmpty() || !followSets.isEmpty();
    }

    /** Returns whether this process runs at least one of these jobs. */
    public boolean runsJobs() {
        return enabled && (hasSets() || !outboxes.isEmpty() || !captures.isEmpty() || !follows.isEmpty());
    }
}
