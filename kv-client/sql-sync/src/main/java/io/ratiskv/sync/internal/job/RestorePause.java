package io.ratiskv.sync.internal.job;

import io.ratiskv.client.History;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Range;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;

/**
 * Blocks a job while its cluster is paused after a restore. It asks the cluster at each inspection, and when the client
 * has moved to another history. One thread uses an instance.
 */
public final class RestorePause {
    private final KvClient db;
    private final String key;
    private final Ticker inspection = new Ticker(Worker.INSPECTION_INTERVAL);
    private long historyChanges;
    private long revision;
    private boolean isRunning;

    public RestorePause(KvClient db, String job) {
        this.db = db;
        this.key = JobKeys.tablesKey(job);
    }

    /**
     * @param consequence what the job does not do during the pause
     * @throws JobBlockedException if the cluster is paused
     */
    public void requireRunning(String consequence) {
        if (inspection.isDue() || !isRunning || historyChanges != db.historyChanges()) {
            isRunning = false;
            // In this order, the revision is never of a later history than the answer.
            historyChanges = db.historyChanges();
            revision = StoreCalls.revision(db, key);
            if (db.admin().history().acceptance() == History.Acceptance.PAUSED) {
                throw new JobBlockedException("the cluster was restored and is paused, so " + consequence
                                + ". Check 'kvctl restore report'; the job continues after 'kvctl restore accept'")
                        .offering(Remedy.ACCEPT_RESTORE);
            }
            isRunning = true;
        }
    }

    /**
     * Returns a read that fails its transaction if the cluster has been restored since it was last found running,
     * because a restore compacts all earlier revisions. After such a failure, call {@link #expire}.
     */
    public Op fence() {
        return Range.key(key).withKeysOnly().atRevision(revision);
    }

    /** Makes the next check ask the cluster. */
    public void expire() {
        isRunning = false;
    }
}
