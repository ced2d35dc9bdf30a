package io.ratiskv.client;

/**
 * Thrown when the cluster rejects a membership change. The change was not started, unless the {@link #outcome} is
 * unknown. The message gives the reason and the remedy.
 */
public final class MembershipException extends RejectedException {
    private static final long serialVersionUID = 1;

    /** The reason for the rejection. */
    public enum Reason {
        /** No member has this name. */
        NOT_A_MEMBER,
        /** A member with this name exists at other addresses. */
        NAME_TAKEN,
        /** Another member has this address. */
        ADDRESS_TAKEN,
        /** A name or an address is invalid. */
        MALFORMED,
        /** No process of this member responds at the address. */
        UNREACHABLE,
        /** The process at the address belongs to another cluster. */
        WRONG_CLUSTER,
        /** The process at the address runs a version that cannot read the cluster's log format. */
        TOO_OLD,
        /** The member to be replaced is still running. */
        STILL_ALIVE,
        /** The change would remove the last voting member. */
        LAST_VOTER,
        /** Too few members respond to make the change, or to form a majority after it. */
        QUORUM,
        /** Another membership change is in progress. */
        IN_PROGRESS,
        /**
         * The change was started and then aborted, because the new member stopped responding or made no progress,
         * another request cancelled it, or the leader changed. In the last case the next leader may complete it, so the
         * outcome is unknown; repeat the request to find out.
         */
        FAILED,
        /** A reason that this version of the client does not know. */
        OTHER
    }

    private final Reason reason;

    public MembershipException(String message, Reason reason) {
        super(
                message,
                reason == Reason.FAILED ? Outcome.UNKNOWN : Outcome.NOT_APPLIED,
                reason == Reason.IN_PROGRESS || reason == Reason.FAILED);
        this.reason = reason;
    }

    /** Returns the reason for the rejection. */
    public Reason reason() {
        return reason;
    }
}
