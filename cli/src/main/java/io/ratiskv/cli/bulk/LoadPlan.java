package io.ratiskv.cli.bulk;

import java.time.Duration;

/**
 * Parameters of a load.
 *
 * @param id the name under which the cluster records its progress
 * @param source a fingerprint of the file and of the mapping from rows to keys
 * @param lanes number of concurrent transactions; a resumed load keeps its original number
 * @param batchRows maximum number of keys per transaction
 * @param batchBytes maximum bytes of keys and values per transaction, unless a single row is larger
 * @param retryTimeout how long to keep retrying while the cluster is unavailable
 */
public record LoadPlan(String id, String source, int lanes, int batchRows, int batchBytes, Duration retryTimeout) {
    /** Members allow 128 operations per transaction by default, and one of them updates the lane's mark. */
    public static final int BATCH_ROWS = 127;

    /** A third of the largest request, so that a batch shares a Raft entry with others. */
    public static final int BATCH_BYTES = 512 * 1024;

    public static final int LANES = 16;
}
