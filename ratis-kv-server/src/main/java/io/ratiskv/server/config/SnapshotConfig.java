package io.ratiskv.server.config;

import java.util.List;

/**
 * Settings for when snapshots are taken and how many are retained.
 *
 * @param everyEntries the number of log entries applied between two snapshots
 * @param everyLogBytes the number of log bytes applied between two snapshots
 * @param kept the number of snapshots to retain
 */
public record SnapshotConfig(int everyEntries, long everyLogBytes, int kept) {
    static final Setting<Integer> EVERY_ENTRIES = Setting.count(
            "snapshot.every-entries",
            100_000,
            100,
            100_000_000,
            "Number of applied log entries after which a snapshot is taken. An entry may hold"
                    + " thousands of commands.");

    static final Setting<Long> EVERY_LOG_BYTES = Setting.bytes(
            "snapshot.every-log-bytes",
            256L << 20,
            1L << 20,
            1L << 40,
            "Size of the applied log entries after which a snapshot is taken. This bounds the size of"
                    + " the log and the restart time.");

    static final Setting<Integer> KEPT = Setting.count(
            "snapshot.kept",
            2,
            2,
            100,
            "Number of snapshots to retain; older ones are deleted. The minimum is two, because one"
                    + " may be in transfer to a member while the next is taken.");

    static final List<Setting<?>> SETTINGS = List.of(EVERY_ENTRIES, EVERY_LOG_BYTES, KEPT);

    static SnapshotConfig from(Settings settings) {
        return new SnapshotConfig(settings.get(EVERY_ENTRIES), settings.get(EVERY_LOG_BYTES), settings.get(KEPT));
    }
}
