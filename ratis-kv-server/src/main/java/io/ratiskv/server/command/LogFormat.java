package io.ratiskv.server.command;

import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.TxnRequest;
import java.util.List;

/**
 * Defines the formats of Raft entries. An entry's format is the lowest one whose builds apply it exactly as this build
 * does. Because an entry declares only the format that its commands need, older builds can run alongside this one until
 * a newer format is used.
 *
 * <p>A new kind of command, a new field, or a changed effect of an existing command requires a new format: raise
 * {@link #VERSION}, and make {@link #neededBy} return it for the commands concerned. docs/reference/compatibility.md
 * lists the other steps.
 */
public final class LogFormat {
    /** Oldest that this build reads; also what a member reads that does not report its formats. */
    public static final int OLDEST = 2;

    /**
     * The newest format that this build reads and writes.
     *
     * <p>Format 3 stores a superseded state with the change that superseded it. No command needs this layout and
     * clients cannot observe it, but an older build cannot read it.
     *
     * <p>Format 4 adds queues, and users and roles; once users exist, commands identify their user. It also numbers
     * lease grants, so that a keep-alive or revocation can name its grant. Clients learn the number from the response,
     * so none sends one before the format is in use.
     *
     * <p>For format 5, see {@link #BOUNDED_APPLY}, {@link #OWNED_GRANTS} and {@link #GATEWAY}. For format 6, see
     * {@link #GROUPED_SUSPECTS}, {@link #FRESH_NUMBERS}, {@link #KEYED_COMMANDS} and {@link #SEND_TIMES}. For format 7,
     * see {@link #HISTORY_IDS} and {@link #ADD_AND_EXPIRY}. For format 8, see {@link #WINDOWED_ADDS}.
     */
    public static final int VERSION = 8;

    /**
     * The first format that bounds the work of applying one entry. It also has routing keys, patterns, and more
     * settings of queues, and keeps their backlog on disk. It changes the effects of existing commands, so an upgraded
     * cluster uses it only once an operator raises {@code raft.log-format}; until then the leader refuses commands that
     * need it. Replicated code compares it with the format of the store, which includes the entry being applied and
     * never decreases.
     */
    public static final int BOUNDED_APPLY = 5;

    /**
     * The first format that records which user made a topic binding or protected a range, refuses fencing tokens that
     * cannot have been issued, and lets users replace their own passwords. Compared as {@link #BOUNDED_APPLY} is.
     */
    public static final int OWNED_GRANTS = 5;

    /** The first format with what a gateway needs: etcd's comparisons, detached leases, tokens and the epoch. */
    public static final int GATEWAY = 5;

    /**
     * The first format in which a consumer that has survived suspect messages gets several of them at a time, and in
     * which the limit of queues also applies to the new dead-letter queue of an existing queue. Compared as
     * {@link #BOUNDED_APPLY} is.
     */
    public static final int GROUPED_SUSPECTS = 6;

    /**
     * The first format in which the leader's clock sets the first ids, and the first revision after a restore. Compared
     * as {@link #BOUNDED_APPLY} is.
     */
    public static final int FRESH_NUMBERS = 6;

    /**
     * The first format with idempotency keys for changes of queues, leases and protected ranges. Until an operator has
     * raised the format, the leader refuses them.
     */
    public static final int KEYED_COMMANDS = 6;

    /** The first format that stores the leader's clock with each message. Compared as {@link #BOUNDED_APPLY} is. */
    public static final int SEND_TIMES = 6;

    /** The first format that stores the id of the cluster's history. No command needs it. */
    public static final int HISTORY_IDS = 7;

    /** The first format in which a restore can pause all queues, and in which an operator can accept it. */
    public static final int ACCEPTED_RESTORES = 7;

    /** The first format with adds, and with keys that have a time to live. */
    public static final int ADD_AND_EXPIRY = 7;

    /** The first format with retained passwords, and with revocations of all certificates of a user name. */
    public static final int REPLACED_CREDENTIALS = 7;

    /**
     * The first format in which no change of access deletes a topic binding, and in which a topic can refuse the
     * messages that match no binding. Compared as {@link #BOUNDED_APPLY} is.
     */
    public static final int LASTING_BINDINGS = 7;

    /** The first format with adds that count within a window. */
    public static final int WINDOWED_ADDS = 8;

    /** The first format with queues that end with a lease, and that are deleted with their dead-letter queue. */
    public static final int LEASED_QUEUES = 8;

    /** The first format that binds the subjects of signed tokens to users. */
    public static final int TOKEN_SUBJECTS = 8;

    /** Errors have a reason and a subject, also in the stored responses and the state hash. */
    public static final int ERROR_REASONS = 8;

    /** The first with queues. */
    private static final int QUEUES = 4;

    /** The first with users. */
    private static final int ACCESS = 4;

    private LogFormat() {}

    /** The format that this command needs. */
    public static int neededBy(Command command) {
        if (IdempotentCommands.hasKeyOutsideTransaction(command)) {
            return Math.max(KEYED_COMMANDS, usesLeasedQueues(command.getQueue()) ? LEASED_QUEUES : OLDEST);
        }
        return Math.max(command.getUser() == 0 ? OLDEST : ACCESS, neededByBody(command));
    }

    private static int neededByBody(Command command) {
        return switch (command.getBodyCase()) {
            case PUT -> neededBy(command.getPut());
            case DELETE_RANGE, COMPACT, OPEN_SESSION, CLOSE_SESSION, PROTECT, BODY_NOT_SET -> 2;
            case LEASE_GRANT -> command.getLeaseGrant().getDetached() ? GATEWAY : 2;
            case LEASE_KEEP_ALIVE -> command.getLeaseKeepAlive().getGrantsCount() == 0 ? 2 : 4;
            case LEASE_REVOKE -> command.getLeaseRevoke().getGrant() == 0 ? 2 : 4;
            case TXN ->
                Math.max(
                        neededBy(command.getTxn()),
                        command.getTxn().getIdempotencyKey().isEmpty() ? OLDEST : GATEWAY);
            case COMMIT -> neededBy(command.getCommit().getWritesList());
            case CONSUMER -> QUEUES;
            case QUEUE -> neededBy(command.getQueue());
            case ACCESS -> neededBy(command.getAccess());
            case DENIED -> ACCESS;
        };
    }

    private static int neededBy(PutRequest put) {
        return put.getTtlMs() == 0 ? OLDEST : ADD_AND_EXPIRY;
    }

    private static int neededBy(SendRequest send) {
        if (send.getRequireBinding()) {
            return LASTING_BINDINGS;
        }
        return send.getRoutingKey().isEmpty() ? QUEUES : BOUNDED_APPLY;
    }

    private static int neededBy(AccessRequest request) {
        if (request.hasAddTokenSubject() || request.hasRemoveTokenSubject()) {
            return TOKEN_SUBJECTS;
        }
        if (request.hasIssueToken() || request.hasRenewTokens()) {
            return GATEWAY;
        }
        if (request.hasRevokeUserCertificates()
                || request.hasReinstateUserCertificates()
                || request.getRecordRemoval()
                || request.hasDiscardRetainedPassword()
                || request.getSetPassword().getRetainCurrent()) {
            return REPLACED_CREDENTIALS;
        }
        return request.hasSetQuota() ? BOUNDED_APPLY : ACCESS;
    }

    private static boolean usesLeasedQueues(QueueRequest request) {
        return request.getDefine().getLease() != 0 || request.getWithDeadLetterQueue();
    }

    private static int neededBy(QueueRequest request) {
        if (usesLeasedQueues(request)) {
            return LEASED_QUEUES;
        }
        if (request.hasAcceptRestore()) {
            return ACCEPTED_RESTORES;
        }
        if (request.hasDefineTopic()) {
            return LASTING_BINDINGS;
        }
        boolean isNew = request.getIfAbsent()
                || request.hasReceive()
                || request.getDefine().hasBackoff()
                || request.getDefine().hasTimeToLiveMs()
                || !request.getBind().getPattern().isEmpty()
                || !request.getUnbind().getPattern().isEmpty();
        return isNew ? BOUNDED_APPLY : QUEUES;
    }

    private static int neededBy(TxnRequest txn) {
        int operations = Math.max(neededBy(txn.getSuccessList()), neededBy(txn.getFailureList()));
        return Math.max(txn.getEtcdCompares() ? GATEWAY : OLDEST, operations);
    }

    private static int neededBy(List<Operation> operations) {
        int needed = OLDEST;
        for (Operation operation : operations) {
            needed = Math.max(
                    needed,
                    switch (operation.getOperationCase()) {
                        case SEND -> neededBy(operation.getSend());
                        case SETTLE -> QUEUES;
                        case TXN -> neededBy(operation.getTxn());
                        case PUT -> neededBy(operation.getPut());
                        case ADD -> operation.getAdd().getWindowed() ? WINDOWED_ADDS : ADD_AND_EXPIRY;
                        case DELETE_RANGE, RANGE, OPERATION_NOT_SET -> OLDEST;
                    });
        }
        return needed;
    }
}
