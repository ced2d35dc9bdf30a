package io.ratiskv.server.config;

import java.time.Duration;
import java.util.List;

/**
 * Settings for the limits of watches.
 *
 * @param maxPerConnection the maximum number of open watches on one connection
 * @param maxOpen the maximum number of open watches on this member
 * @param windowBytes the flow-control window of a watch
 * @param progress the idle time after which a watch is sent a progress notification
 * @param handOverBytes the maximum size of the changes that wait to be sent
 * @param recentBytes the size of the buffer of encoded changes for watches that lag slightly
 * @param leaderless the time without a known leader after which the member closes its watches
 */
public record WatchConfig(
        int maxPerConnection,
        int maxOpen,
        long windowBytes,
        Duration progress,
        long handOverBytes,
        long recentBytes,
        Duration leaderless) {
    static final Setting<Integer> MAX_PER_CONNECTION = Setting.count(
            "watch.max-per-connection",
            1_024,
            1,
            1_000_000,
            "Maximum number of open watches on one connection. Further watches are rejected.");

    static final Setting<Integer> MAX_OPEN = Setting.count(
            "watch.max-open",
            65_536,
            1,
            1_000_000,
            "Maximum number of open watches on this member. Further watches are rejected.");

    static final Setting<Long> WINDOW_BYTES = Setting.bytes(
            "watch.window-bytes",
            64L << 10,
            1L << 10,
            16L << 20,
            "Flow-control window of a watch: how much the member sends before the client must consume"
                    + " some of it. A client that does not read uses at most this much memory per watch.");

    static final Setting<Duration> PROGRESS = Setting.duration(
            "watch.progress",
            Duration.ofSeconds(5),
            Duration.ofMillis(100),
            Duration.ofHours(1),
            "Idle time after which a watch is sent a progress notification, unless its client"
                    + " requests otherwise.");

    static final Setting<Long> HAND_OVER_BYTES = Setting.bytes(
            "watch.hand-over-bytes",
            8L << 20,
            64L << 10,
            1L << 30,
            "Maximum size of the changes that wait to be sent to watches. Watches read any excess"
                    + " from revision history.");

    static final Setting<Long> RECENT_BYTES = Setting.bytes(
            "watch.recent-bytes",
            16L << 20,
            64L << 10,
            1L << 30,
            "Size of the in-memory buffer of recent changes, for watches that lag slightly. Older"
                    + " changes are read from revision history.");

    static final Setting<Duration> LEADERLESS = Setting.duration(
            "watch.leaderless",
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            Duration.ofHours(1),
            "Time without a known leader after which the member assumes that it may be partitioned"
                    + " and closes its watches. Their clients resume on another member. Must be longer than an"
                    + " election takes.");

    static final List<Setting<?>> SETTINGS =
            List.of(MAX_PER_CONNECTION, MAX_OPEN, WINDOW_BYTES, PROGRESS, HAND_OVER_BYTES, RECENT_BYTES, LEADERLESS);

    static WatchConfig from(Settings settings) {
        return new WatchConfig(
                settings.get(MAX_PER_CONNECTION),
                settings.get(MAX_OPEN),
                settings.get(WINDOW_BYTES),
                settings.get(PROGRESS),
                settings.get(HAND_OVER_BYTES),
                settings.get(RECENT_BYTES),
                settings.get(LEADERLESS));
    }
}
