package io.ratiskv.client;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Administrative operations on the cluster and its members. Every call blocks, and returns within the client's deadline
 * unless its documentation says otherwise.
 */
public interface Admin {
    /**
     * Compacts history: discards every version that is superseded at {@code revision}.
     *
     * @throws CompactedException if the revision is already compacted
     * @throws FutureRevisionException if the revision does not exist yet
     */
    CompactResult compact(long revision);

    /**
     * Returns when the revisions of the retained history were written. Any authenticated user may call it.
     */
    RevisionTimes revisionTimes();

    /**
     * Returns the status of the member at {@code endpoint} ({@code host:port}). The call does not fail over to another
     * member.
     */
    MemberStatus status(String endpoint);

    /**
     * Returns the status and metrics of the member at {@code endpoint}. Requires the {@link Grant.Verb#OBSERVE} grant.
     */
    MemberFigures figures(String endpoint);

    /**
     * Returns the members of the cluster. The read is linearizable: it reflects every change that was acknowledged
     * before the call, and therefore requires a majority. Without one, {@link #status} returns the configuration as a
     * single member knows it.
     */
    List<Member> members();

    /**
     * Returns the cluster id. A cluster that was restored from a backup has a different id than the original. Any
     * member can serve this call.
     */
    String clusterId();

    /**
     * Returns the id and the gaps of the cluster's history. Like
     * {@link #members}, this requires a majority.
     */
    History history();

    /**
     * Records that the effects of the latest restore have been checked, and ends the pause that it may have begun. Does
     * nothing if no restore is {@linkplain History#acceptance pending}. Needs the permission to
     * operate the cluster.
     */
    void acceptRestore();

    /** Returns the state hash of the member at {@code endpoint}. */
    StateHash hash(String endpoint);

    /**
     * Makes the member at {@code endpoint} take a snapshot now.
     *
     * @return the log index of the snapshot
     */
    long snapshot(String endpoint);

    /**
     * Saves an online backup that contains every write acknowledged before this call. The download goes to
     * {@code FILE.part}, which is renamed when it is complete and durable.
     *
     * <p>An interrupted download can be resumed by repeating the call, from this or another process, as long as the
     * member still has its copy: for ten minutes after the last request. The backup then contains the writes
     * acknowledged before the first of these calls.
     *
     * <p>The client's deadline does not apply. The call fails if no data arrives for a minute, if the member needs more
     * than a day to prepare its copy, or if the thread is interrupted.
     *
     * @param file the target, which must not exist
     * @param progress called several times a second on the calling thread
     * @return a description of the backup
     * @throws BackupException if the member rejects the request
     * @throws IOException if the file exists or cannot be written
     */
    Backup backup(Path file, Consumer<BackupProgress> progress) throws IOException;

    /** Like {@link #backup(Path, Consumer)}, but downloads only from the member at {@code endpoint}. */
    Backup backup(Path file, String endpoint, Consumer<BackupProgress> progress) throws IOException;

    /**
     * Like {@link #backup(Path, String, Consumer)}, and then runs the check on the calling thread. The member's metric
     * of the last backup advances only if the check returns.
     */
    Backup backup(Path file, String endpoint, Consumer<BackupProgress> progress, BackupCheck check) throws IOException;

    /**
     * Like {@link #backup(Path, String, Consumer)}, but writes to a stream, which it does not close. After a failure,
     * the stream holds an incomplete backup, which cannot be resumed and which a restore rejects.
     *
     * @param endpoint empty for a follower, if one responds
     */
    Backup streamBackup(OutputStream out, String endpoint, Consumer<BackupProgress> progress) throws IOException;

    /**
     * Returns the requests that a continuous archive is made from.
     */
    ArchiveSource archiveSource();

    /**
     * Returns the watches of the member at {@code endpoint}: as many as fit into one response, and the number omitted.
     */
    WatchList watches(String endpoint);

    /**
     * Returns the client sessions with the most bytes of stored responses, the largest first. Requires the
     * {@link Grant.Verb#ADMIN} grant.
     *
     * @param limit the maximum number of sessions, from 1 to 1,000
     */
    List<SessionInfo> sessions(int limit);

    /**
     * Closes a session and discards its stored responses. No write is applied twice: those whose responses its client
     * still lacks have the outcome {@link Outcome#UNKNOWN} for good, and its next write opens a new session. Its leases
     * are not affected. A client that another has fenced, and that has not noticed it yet, can take the identity back.
     * Only administrators may close the sessions of other users.
     *
     * <p>The call makes two requests, each with the client's deadline. It is idempotent, and can be repeated after an
     * {@link UnavailableException} with the outcome {@code UNKNOWN}.
     *
     * @return false if there is no such session, or the caller may not use it
     */
    boolean closeSession(long id);

    /**
     * Protects a key range, so that every put and delete in it requires a {@link Fence}.
     *
     * @return false if the range was already protected
     * @throws LimitReachedException if there are too many protected ranges
     */
    boolean protect(KeyRange keys);

    /**
     * Removes the protection of a key range and discards its highest fencing token.
     *
     * @return whether the range was protected
     */
    boolean unprotect(KeyRange keys);

    /** Returns all protected ranges, each with its highest fencing token. */
    List<ProtectedRange> protectedRanges();

    /**
     * Changes the cluster's membership and waits for the change to complete, however long a new member takes to catch
     * up. The client's deadline applies to each step. If the cluster cannot be reached in that time, the call throws
     * {@link UnavailableException} with the outcome {@link Outcome#UNKNOWN}; repeating the call resumes the change.
     * Once the change has been reported as in progress, every other failure has that outcome too.
     *
     * @param progress called several times a second on one of the client's threads
     * @return false if the cluster was already in the requested state
     * @throws MembershipException if the cluster rejects the change
     */
    boolean change(MembershipChange change, Consumer<MembershipProgress> progress);

    /** Like {@link #change(MembershipChange, Consumer)}, without progress reports. */
    default boolean change(MembershipChange change) {
        return change(change, unwatched -> {});
    }
}
