package io.ratiskv.server.config;

import java.util.List;

/**
 * Settings for the backups that clients download.
 *
 * @param bytesPerSecond the maximum rate at which all backups together read from this member's disk
 */
public record BackupConfig(long bytesPerSecond) {
    static final Setting<Long> BYTES_PER_SECOND = Setting.bytes(
            "backup.bytes-per-second",
            64L << 20,
            4L << 20,
            1L << 40,
            "Maximum number of bytes per second that all backups together read from this member's"
                    + " disk, so that they do not delay reads and writes. A backup reads the store twice: once"
                    + " to compute checksums and once to send it.");

    static final List<Setting<?>> SETTINGS = List.of(BYTES_PER_SECOND);

    static BackupConfig from(Settings settings) {
        return new BackupConfig(settings.get(BYTES_PER_SECOND));
    }
}
