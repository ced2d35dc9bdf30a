package io.ratiskv.server.config;

import java.util.List;

/**
 * Settings for the backups that clients download.
 *
 * @param bytesPerSecond the maximum rate at which all backups together read from this member's disk
 * @param unarchivedBytesMax the maximum size of the purged log that is kept for archives
 */
public record BackupConfig(long bytesPerSecond, long unarchivedBytesMax) {
    static final Setting<Long> BYTES_PER_SECOND = Setting.bytes(
            "backup.bytes-per-second",
            64L << 20,
            4L << 20,
            1L << 40,
            "Maximum number of bytes per second that all backups together read from this member's"
                    + " disk, so that they do not delay reads and writes. A backup reads the files that it"
                    + " sends. Before that, it reads the tables that are newer than the member's last snapshot, to"
                    + " compute their checksums.");

    static final Setting<Long> ARCHIVE_KEEP_BYTES = Setting.bytes(
            "archive.keep-bytes",
            2L << 30,
            0,
            1L << 50,
            "Maximum size of the purged Raft log that this member keeps on disk for an archiver that is behind or"
                    + " stopped. Beyond it, or when the disk is short of space, that log is deleted and the archive"
                    + " gets a gap. Nothing is kept unless an archiver has run.");

    static final List<Setting<?>> SETTINGS = List.of(BYTES_PER_SECOND, ARCHIVE_KEEP_BYTES);

    static BackupConfig from(Settings settings) {
        return new BackupConfig(settings.get(BYTES_PER_SECOND), settings.get(ARCHIVE_KEEP_BYTES));
    }
}
