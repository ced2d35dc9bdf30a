package io.ratiskv.sync;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state and backlog of a job.
 *
 * @param problem the cause and remedy in the states {@code HOLDING}, {@code RETRYING} and {@code BLOCKED}; otherwise
 *     empty
 * @param waiting the rows or messages that the job has not moved yet, including held ones, counted up to 1,000,000; for
 *     the follower of a prefix, the changes that it has received but not applied
 * @param held the waiting rows that are set aside because the store rejects them or an earlier row of their group
 * @param lag the age of the oldest waiting row or message; for the follower of a prefix, the time since it was last up
 *     to date
 * @param rewinds how often the database or the store was found to have lost commits, after a restore or failover
 * @param duplicates the messages that the reporting process dropped because their queue already had their message id
 * @param differences the number of differences that the latest verification found, or that the continuous comparison
 *     has recently corrected; empty if there has been neither
 * @param reported when the status was determined, by the clock of the reporting process
 * @param notes what an operator should know although the job can work, such as the fields that a follower ignores
 * @param consistentAt for a job of a set, the source's time of the latest consistent state in the store or in the
 *     target; empty until the first load has ended, and for other jobs
 * @param remedy the decision that a blocked job asks for
 * @param losses those of the notes that report lost messages; see {@link #loss}
 */
public record JobStatus(
        String name,
        Job.Type type,
        State state,
        String problem,
        long waiting,
        long held,
        Duration lag,
        long rewinds,
        long duplicates,
        OptionalLong differences,
        Instant reported,
        List<String> notes,
        Optional<Instant> consistentAt,
        Remedy remedy,
        List<String> losses) {
    public JobStatus {
        notes = List.copyOf(notes);
        losses = List.copyOf(losses);
    }

    /**
     * Returns how old the consistent state of a set was at the time of the report; for a stopped job, how old it is
     * now. An idle capture renews it every 5 seconds. It includes the difference between the clocks of the source and
     * this process.
     */
    public Optional<Duration> consistentAge() {
        return consistentAt
                .map(time -> Duration.between(time, state == State.STOPPED ? Instant.now() : reported))
                .map(age -> age.isNegative() ? Duration.ZERO : age);
    }

    /**
     * Returns the note about messages of an outbox that a restore of the store has lost, and that cannot be sent again.
     * A relay finds a loss when it connects to the restored cluster. The note stays until an operator accepts the loss
     * with {@link TableSync#resume}.
     */
    public Optional<String> loss() {
        return losses.stream().findFirst();
    }

    /** What a job is doing. */
    public enum State {
        /** It has not completed its first step. */
        STARTING,
        /** It moves all changes. */
        RUNNING,
        /** It compares the whole table with the store, for the initial load or a repair. */
        LOADING,
        /** Some rows are held; all others are moved. */
        HOLDING,
        /** The database or the store is unavailable. */
        RETRYING,
        /** It needs an operator; see {@link SyncException}. */
        BLOCKED,
        /** It was closed, or no process has reported on it for a minute. */
        STOPPED
    }

    /** The decision of an operator that lets a blocked job continue. The problem states when it is appropriate. */
    public enum Remedy {
        NONE,
        /**
         * {@link TableSync.RowsInDoubt#SEND}, for this job or a follower's capture. The problem may also offer to
         * discard.
         */
        SEND,
        /** {@link TableSync#resume} with {@link TableSync.RowsInDoubt#DISCARD}, which accepts lost rows. */
        DISCARD,
        /** A repair, which replaces the rows of the follower's tables. */
        REPAIR,
        /** A repair that names the tables whose foreign rows it may replace. */
        TAKE_OVER,
        /** The acceptance of the restore that has paused the cluster. */
        ACCEPT_RESTORE
    }
}
