package io.ratiskv.client;

import java.time.Duration;
import java.time.Instant;

/**
 * Describes a backup.
 *
 * @param id a random id, chosen when the backup was made
 * @param clusterId the cluster that was backed up
 * @param memberId the member that it was downloaded from
 * @param incarnation the {@link Member#incarnation incarnation} of that member
 * @param version the software version of that member
 * @param term the Raft term of the entry at {@code index}
 * @param index the last log entry that the backup includes
 * @param revision the latest revision
 * @param compactRevision the oldest readable revision; 0 if nothing was compacted
 * @param keys the number of keys at {@code revision}
 * @param logTime the log time since the cluster was created
 * @param stateHash see {@link StateHash}
 * @param takenAt when the backup was made, by the member's clock
 * @param files the number of files that it contains
 * @param bytes the total size of these files
 */
public record Backup(
        String id,
        String clusterId,
        String memberId,
        String incarnation,
        String version,
        long term,
        long index,
        long revision,
        long compactRevision,
        long keys,
        Duration logTime,
        long stateHash,
        Instant takenAt,
        int files,
        long bytes) {}
