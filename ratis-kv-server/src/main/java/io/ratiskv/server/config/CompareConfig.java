package io.ratiskv.server.config;

import java.time.Duration;
import java.util.List;

/**
 * Settings of the continuous comparison of the members.
 *
 * @param enabled whether this member takes part
 * @param rowsBytesPerSecond the pace at which the members read their rows while this member leads
 * @param rowsPause the time between two passes over all rows
 */
public record CompareConfig(boolean enabled, long rowsBytesPerSecond, Duration rowsPause) {
    static final Setting<Boolean> ENABLED = Setting.flag(
            "compare.enabled",
            true,
            "Whether this member takes part in the continuous comparison of the members. If false, it compares"
                    + " nothing, reports no difference, and as the leader sends its snapshot even if the members differ.");
    static final Setting<Long> ROWS_BYTES_PER_SECOND = Setting.bytes(
            "compare.rows-bytes-per-second",
            256L << 10,
            1L << 10,
            16L << 20,
            "Rate at which each member reads its stored rows to compare them. The leader's value applies. It"
                    + " doubles for every 6 hours that a pass over all rows has lasted, up to 32 times this value.");
    static final Setting<Duration> ROWS_PAUSE = Setting.duration(
            "compare.rows-pause",
            Duration.ofHours(1),
            Duration.ZERO,
            Duration.ofDays(1),
            "Pause between two passes over all stored rows. The leader's value applies.");
    static final List<Setting<?>> SETTINGS = List.of(ENABLED, ROWS_BYTES_PER_SECOND, ROWS_PAUSE);

    static CompareConfig from(Settings settings) {
        return new CompareConfig(settings.get(ENABLED), settings.get(ROWS_BYTES_PER_SECOND), settings.get(ROWS_PAUSE));
    }
}
