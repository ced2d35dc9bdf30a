package io.ratiskv.server.watch;

import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.config.WatchConfig;
import java.time.Duration;

/**
 * Limits on watches.
 *
 * @param watchesPerConnection the open watches of one connection
 * @param watchesMax the open watches of this member
 * @param windowBytesMax sending to a watch pauses beyond this many unconsumed bytes; a watch may request a smaller
 *     window
 * @param progressDefault the idle time after which a watch is sent a progress notification, unless it requests another
 * @param progressMin the shortest such time; a smaller request is raised to this
 * @param handOverBytesMax the events that may wait for the hub; further ones are dropped, and the watches that need
 *     them read them from history
 * @param recentBytesMax the encoded events retained for watches that are slightly behind, so that they need not read
 *     history
 * @param frameBytes the approximate bytes of events or keys in one frame; a single larger one gets its own frame
 * @param catchUpsMax the concurrent history reads of one connection
 * @param listBytesMax the size of the response that lists watches; those that do not fit are omitted
 */
public record WatchLimits(
        int watchesPerConnection,
        int watchesMax,
        int windowBytesMax,
        Duration progressDefault,
        Duration progressMin,
        long handOverBytesMax,
        long recentBytesMax,
        int frameBytes,
        int catchUpsMax,
        int listBytesMax) {

    /** Returns the limits of a member with these settings. */
    public static WatchLimits of(Settings settings) {
        return new WatchLimits(
                settings.get(WatchConfig.MAX_PER_CONNECTION),
                settings.get(WatchConfig.MAX_OPEN),
                settings.get(WatchConfig.WINDOW_BYTES).intValue(),
                settings.get(WatchConfig.PROGRESS),
                Duration.ofMillis(100),
                settings.get(WatchConfig.HAND_OVER_BYTES),
                settings.get(WatchConfig.RECENT_BYTES),
                64 * 1024,
                2,
                4 * 1024 * 1024);
    }

    public static WatchLimits defaults() {
        return of(ServerConfig.DEFAULTS);
    }
}
