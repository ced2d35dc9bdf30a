package io.ratiskv.server.config;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.settings.Problems;
import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.protocol.settings.SettingsParser;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The complete, immutable configuration of a member. The settings are validated individually and against each other.
 * Those that are passed around together have a record here, unless their package has its own record of limits.
 *
 * @param settings the values of all settings, and their sources; {@code memory} has the sizes of caches and buffers
 */
public record ServerConfig(
        MemberConfig member,
        ClusterConfig cluster,
        NetworkConfig network,
        HttpConfig http,
        CompactionConfig compaction,
        CompareConfig compare,
        JwtConfig jwt,
        MemoryPlan memory,
        Settings settings) {
    /** Every setting, in the order in which it is shown. */
    static final List<Setting<?>> SETTINGS = Stream.of(
                    MemberConfig.SETTINGS,
                    MemoryConfig.SETTINGS,
                    ClusterConfig.SETTINGS,
                    NetworkConfig.SETTINGS,
                    HttpConfig.SETTINGS,
                    LogConfig.SETTINGS,
                    RaftConfig.SETTINGS,
                    ProposerConfig.SETTINGS,
                    ReadConfig.SETTINGS,
                    LimitsConfig.SETTINGS,
                    WatchConfig.SETTINGS,
                    CompactionConfig.SETTINGS,
                    SnapshotConfig.SETTINGS,
                    StorageConfig.SETTINGS,
                    CompareConfig.SETTINGS,
                    QueueConfig.SETTINGS,
                    BackupConfig.SETTINGS,
                    SecurityConfig.SETTINGS,
                    JwtConfig.SETTINGS)
            .<Setting<?>>flatMap(List::stream)
            .toList();

    /** What a member uses if only the required settings are given. These have no value here. */
    public static final Settings DEFAULTS = Settings.defaults(SETTINGS);

    /**
     * Reads flags ({@code --key=value}), the environment ({@code RATISKV_KEY}) and the file that either of them names.
     *
     * @throws ConfigProblems with all problems that were found
     */
    public static ServerConfig parse(String[] args, Map<String, String> env) {
        return parse(args, env, MemoryConfig.limitsOfThisJvm());
    }

    /** As above, for a process with these limits. */
    public static ServerConfig parse(String[] args, Map<String, String> env, MemoryPlan.Limits limits) {
        Problems problems = new Problems();
        SettingsParser parser = new SettingsParser(SettingsParser.Program.MEMBER, SETTINGS, problems);
        Settings settings = StorageConfig.withDefaultsForQuota(parser.parse(List.of(args), env));
        MemberConfig.check(settings, problems);
        MemoryConfig.check(settings, problems);
        ClusterConfig.check(settings, problems);
        NetworkConfig.check(settings, problems);
        RaftConfig.check(settings, problems);
        ProposerConfig.check(settings, problems);
        LimitsConfig.check(settings, problems);
        JwtConfig.check(settings, problems);
        problems.throwIfAny();
        NetworkConfig network = NetworkConfig.from(settings);
        return new ServerConfig(
                MemberConfig.from(settings),
                ClusterConfig.from(settings),
                network,
                HttpConfig.from(settings, network),
                CompactionConfig.from(settings),
                CompareConfig.from(settings),
                JwtConfig.from(settings),
                MemoryConfig.plan(settings, limits),
                settings);
    }

    /** Returns the plan of a member with the default settings in this JVM. */
    public static MemoryPlan defaultMemory() {
        return MemoryConfig.plan(DEFAULTS, MemoryConfig.limitsOfThisJvm());
    }

    public <T> T get(Setting<T> setting) {
        return settings.get(setting);
    }
}
