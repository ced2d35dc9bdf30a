package io.ratiskv.server.backup;

import io.ratiskv.protocol.backup.BackupFormat;
import java.time.Duration;

/**
 * Limits on the backups that a member holds for clients.
 *
 * @param openMax the number of concurrent backups; each pins files that the store has since replaced
 * @param idleMax how long a backup is kept while no client requests a piece of it
 * @param pieceBytesMax the maximum size of one response
 * @param bytesPerSecond the maximum rate at which all backups together read from the disk
 */
public record BackupLimits(int openMax, Duration idleMax, int pieceBytesMax, long bytesPerSecond) {
    /** Uses the defaults for the limits that have no setting. */
    public static BackupLimits of(long bytesPerSecond) {
        return new BackupLimits(2, Duration.ofMinutes(10), BackupFormat.PIECE_BYTES_MAX, bytesPerSecond);
    }
}
