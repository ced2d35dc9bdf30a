package io.ratiskv.server.config;

import java.time.Duration;
import java.util.List;

/**
 * Settings for the member's log output.
 *
 * @param slowOperation requests that take at least this long are logged with a breakdown of their time; zero disables
 *     this
 */
public record LogConfig(Format format, Duration slowOperation) {
    /** The format of a log line. */
    public enum Format {
        TEXT,
        JSON
    }

    static final Setting<Format> FORMAT = Setting.choice(
            "log.format",
            Format.TEXT,
            Format.class,
            "Format of the log: plain text, or one JSON document per event with the member, the"
                    + " cluster and the event's own fields.");

    static final Setting<Duration> SLOW_OPERATION = Setting.duration(
            "log.slow-operation",
            Duration.ofMillis(500),
            Duration.ZERO,
            Duration.ofHours(1),
            "Requests that take at least this long are logged with a breakdown of their time. 0" + " disables this.");

    static final List<Setting<?>> SETTINGS = List.of(FORMAT, SLOW_OPERATION);

    static LogConfig from(Settings settings) {
        return new LogConfig(settings.get(FORMAT), settings.get(SLOW_OPERATION));
    }
}
