package io.ratiskv.server.consensus;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a request failed. {@code transport} converts this value into the protocol's {@code Error} message.
 *
 * <p>{@link ErrorCode} is the only protocol type that all packages share.
 *
 * @param message a human-readable description of what is wrong and what to do
 * @param field the dotted path of the invalid request field; empty if none
 * @param revision the revision that belongs to the code ({@code COMPACTED}, {@code FUTURE_REVISION}), otherwise 0
 * @param limit the limit that was exceeded, otherwise 0
 * @param actual the actual value, otherwise 0
 * @param retryAfterMs the suggested delay before a retry, in milliseconds; 0 if there is none
 * @param leaderId the leader, if known and relevant
 * @param leaderClientAddress the leader's {@code host:port} for clients, if known
 * @param key the affected key; empty if none
 */
public record Refusal(
        ErrorCode code,
        String message,
        String field,
        long revision,
        long limit,
        long actual,
        long retryAfterMs,
        @Nullable String leaderId,
        @Nullable String leaderClientAddress,
        ByteString key) {

    /** A refusal with only a code and a message. */
    public static Refusal of(ErrorCode code, String message) {
        return new Refusal(code, message, "", 0, 0, 0, 0, null, null, ByteString.EMPTY);
    }

    /** Converts an error that the replicated state returned. */
    public static Refusal of(Error error) {
        return new Refusal(
                error.getCode(),
                error.getMessage(),
                error.getField(),
                error.getRevision(),
                error.getLimit(),
                error.getActual(),
                error.getRetryAfterMs(),
                null,
                null,
                error.getKey());
    }

    /** {@code TOO_LARGE}: what is too large, the bound, and what it was. */
    public static Refusal tooLarge(String field, String message, long limit, long actual) {
        return of(ErrorCode.TOO_LARGE, message).field(field).limit(limit, actual);
    }

    /** {@code RESULT_TOO_LARGE}: the request is valid, but its response would exceed the limit. */
    public static Refusal resultTooLarge(String message, long limit, long actual) {
        return of(ErrorCode.RESULT_TOO_LARGE, message).limit(limit, actual);
    }

    /** {@code OVERLOADED}: the limit that was reached, and when to retry. */
    public static Refusal overloaded(String message, long limit, Duration retryAfter) {
        return of(ErrorCode.OVERLOADED, message).limit(limit, 0).retryAfter(retryAfter);
    }

    /** {@code QUEUE_NOT_FOUND}, with the message that the replicated state has for it, too. */
    public static Refusal queueNotFound(String queue) {
        return of(ErrorCode.QUEUE_NOT_FOUND, "queue " + queue + " does not exist")
                .field(queue);
    }

    /** {@code LEASE_NOT_FOUND}, with the lease's id as the actual value. */
    public static Refusal leaseNotFound(long id) {
        return of(ErrorCode.LEASE_NOT_FOUND, "lease " + id + " does not exist, or has ended")
                .limit(0, id);
    }

    /** {@code COMPACTED} or {@code FUTURE_REVISION}, with the revision that may be read instead. */
    public static Refusal revision(ErrorCode code, String message, long revision) {
        return new Refusal(code, message, "", revision, 0, 0, 0, null, null, ByteString.EMPTY);
    }

    /**
     * This member does not lead: {@code NOT_LEADER} with a hint, {@code NO_LEADER}, or {@code UNAVAILABLE} while
     * starting.
     */
    public static Refusal notLeader(LogStatus status, Duration retryAfter) {
        if (status.role() == LogStatus.Role.STARTING) {
            return of(ErrorCode.UNAVAILABLE, "this member is starting").retryAfter(retryAfter);
        }
        if (status.leaderId() == null || status.isLeader()) {
            return of(ErrorCode.NO_LEADER, "no member leads now").retryAfter(retryAfter);
        }
        String leader = MemberId.parse(status.leaderId()).name();
        return of(ErrorCode.NOT_LEADER, "member " + leader + " leads").leader(leader, status.leaderClientAddress());
    }

    /**
     * Converts a failed proposal into the refusal for one of its requests. The outcome is unknown unless the failure
     * proves that the entry was not appended.
     */
    public static Refusal ofFailure(Throwable failure, LogStatus status, Duration retryAfter) {
        Throwable cause = failure instanceof java.util.concurrent.CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
        if (!(cause instanceof NotAppendedException notAppended)) {
            return of(ErrorCode.OUTCOME_UNKNOWN, "the outcome is not known: " + cause.getMessage());
        }
        String detail = notAppended.detail().orElse("not appended");
        return switch (notAppended.reason()) {
            case NOT_LEADER -> notLeader(status, retryAfter);
            case OVERLOADED -> of(ErrorCode.OVERLOADED, detail).retryAfter(retryAfter);
            case UNAVAILABLE -> of(ErrorCode.UNAVAILABLE, detail).retryAfter(retryAfter);
        };
    }

    public Refusal field(String path) {
        return new Refusal(
                code, message, path, revision, limit, actual, retryAfterMs, leaderId, leaderClientAddress, key);
    }

    /** @param found the actual value; 0 if it is not known */
    public Refusal limit(long max, long found) {
        return new Refusal(
                code, message, field, revision, max, found, retryAfterMs, leaderId, leaderClientAddress, key);
    }

    public Refusal retryAfter(Duration after) {
        return new Refusal(
                code, message, field, revision, limit, actual, after.toMillis(), leaderId, leaderClientAddress, key);
    }

    public Refusal leader(String id, @Nullable String clientAddress) {
        return new Refusal(code, message, field, revision, limit, actual, retryAfterMs, id, clientAddress, key);
    }
}
