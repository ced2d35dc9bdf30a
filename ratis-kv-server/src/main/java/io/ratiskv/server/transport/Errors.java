package io.ratiskv.server.transport;

import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaderHint;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.Refusal;
import java.time.Duration;

/** Converts refusals into protocol errors. */
final class Errors {
    private Errors() {}

    static byte[] encoded(Refusal refusal) {
        return Response.newBuilder().setError(error(refusal)).build().toByteArray();
    }

    /**
     * Removes the retry delay from the refusal of a member that may be cut off. A client then tries the other
     * members at once, and backs off by its own schedule.
     */
    static Refusal directingElsewhere(Refusal refusal) {
        boolean cutOff = refusal.code() == ErrorCode.NO_LEADER || refusal.code() == ErrorCode.STALE_READ;
        return cutOff ? refusal.retryAfter(Duration.ZERO) : refusal;
    }

    static Error error(Refusal refusal) {
        Error.Builder error = Error.newBuilder()
                .setCode(refusal.code())
                .setMessage(refusal.message())
                .setField(refusal.field())
                .setRevision(refusal.revision())
                .setLimit(refusal.limit())
                .setActual(refusal.actual())
                .setRetryAfterMs(refusal.retryAfterMs())
                .setKey(refusal.key());
        if (refusal.code() == ErrorCode.LEASE_NOT_FOUND) {
            error.setReason(Error.Reason.MISSING_LEASE).setSubject(Long.toString(refusal.actual()));
        }
        String leaderId = refusal.leaderId();
        if (leaderId != null) {
            LeaderHint.Builder hint = LeaderHint.newBuilder().setMemberId(leaderId);
            String address = refusal.leaderClientAddress();
            if (address != null) {
                hint.setClientAddress(address);
            }
            error.setLeader(hint);
        }
        return error.build();
    }

    /** Returns a hint at the leader, which is empty if no leader is known. */
    static LeaderHint leader(LogStatus status) {
        LeaderHint.Builder hint = LeaderHint.newBuilder();
        String id = MemberId.nameOf(status.leaderId());
        String address = status.leaderClientAddress();
        if (id != null) {
            hint.setMemberId(id);
        }
        if (id != null && address != null) {
            hint.setClientAddress(address);
        }
        return hint.build();
    }
}
