package io.ratiskv.server.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The complete, immutable configuration of a member, with one record per subsystem. The settings are validated
 * individually and against each other.
 *
 * @param settings the values and their sources, for display
 */
public record ServerConfig(
        MemberConfig member,
        ClusterConfig cluster,
        NetworkConfig network,
        HttpConfig http,
        LogConfig log,
        RaftConfig raft,
        ProposerConfig proposer,
        ReadConfig read,
        LimitsConfig limits,
        WatchConfig watch,
        CompactionConfig compaction,
        SnapshotConfig snapshot,
        StorageConfig storage,
        CompareConfig compare,
        QueueConfig queue,
        BackupConfig backup,
        SecurityConfig security,
        JwtConfig jwt,
        Settings settings) {
    /** Every setting, in the order in which it is shown. */
    static final List<Setting<?>> SETTINGS = Stream.of(
                    MemberConfig.SETTINGS,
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

    /** Keys of earlier versions that no longer exist, each with advice on what to use instead. */
    static final Map<String, String> RETIRED = Map.of();

    /**
     * Reads flags ({@code --key=value}), the environment ({@code RATISKV_KEY}) and the file that either of them names.
     *
     * @throws ConfigProblems with all problems that were found
     */
    public static ServerConfig parse(String[] args, Map<String, String> env) {
        Problems problems = new Problems();
        Set<String> switches =
                SETTINGS.stream().filter(Setting::isFlag).map(Setting::key).collect(Collectors.toSet());
        Inputs inputs = Inputs.read(args, env, switches, problems);
        Settings settings = Settings.resolve(SETTINGS, RETIRED, inputs, problems);
        MemberConfig.check(settings, problems);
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
                LogConfig.from(settings),
                RaftConfig.from(settings),
                ProposerConfig.from(settings),
                ReadConfig.from(settings),
                LimitsConfig.from(settings),
                WatchConfig.from(settings),
                CompactionConfig.from(settings),
                SnapshotConfig.from(settings),
                StorageConfig.from(settings),
                CompareConfig.from(settings),
                QueueConfig.from(settings),
                BackupConfig.from(settings),
                SecurityConfig.from(settings),
                JwtConfig.from(settings),
                settings);
    }
}
