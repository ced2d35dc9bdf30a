package io.ratiskv.gateway.rest;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.DeliveryGoneException;
import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.FenceException;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KeyNotFoundException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.NoBindingException;
import io.ratiskv.client.NotANumberException;
import io.ratiskv.client.OutOfBoundsException;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OverflowException;
import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.client.QueueNotEmptyException;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.RejectedException;
import io.ratiskv.client.ServerFaultException;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.UnavailableException;
import java.time.Duration;

/** An error response as RFC 9457 defines it, with the outcome of the request. */
final class Problem extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Ends the field with which members refuse an idempotency key that was used for another request. */
    private static final String REUSED_KEY = "idempotency_key";

    /** An invalid name can be as long as the request. */
    private static final int TEXT_CHARS_MAX = 1_000;

    private final ProblemType type;
    private final String field;
    private final Outcome outcome;
    private final Duration retryAfter;

    Problem(ProblemType type, String detail) {
        this(type, "", detail, Outcome.NOT_APPLIED, Duration.ZERO);
    }

    private Problem(ProblemType type, String field, String detail, Outcome outcome, Duration retryAfter) {
        super(detail, null, false, false);
        this.type = type;
        this.field = field;
        this.outcome = outcome;
        this.retryAfter = retryAfter;
    }

    /** @param field a JSON field such as {@code puts[0].key}, a parameter or a header; empty for the whole body */
    static Problem invalid(String field, String why) {
        return about(ProblemType.INVALID_REQUEST, field, why);
    }

    static Problem about(ProblemType type, String field, String why) {
        String name = shortened(field);
        return new Problem(
                type, name, (name.isEmpty() ? "the body" : name) + ": " + why, Outcome.NOT_APPLIED, Duration.ZERO);
    }

    /** Reports what the client or a member found invalid, under the name that the caller knows. */
    static Problem of(InvalidRequestException invalid, String field) {
        String message = String.valueOf(invalid.getMessage());
        String prefix = invalid.field() + ": ";
        int at = message.lastIndexOf(prefix);
        String why = at < 0 ? message : message.substring(at + prefix.length());
        if (invalid instanceof TooLargeException) {
            return about(ProblemType.TOO_LARGE, field, why);
        }
        return invalid.field().endsWith(REUSED_KEY)
                ? about(ProblemType.IDEMPOTENCY_KEY_REUSED, RestCall.IDEMPOTENCY_KEY, why)
                : invalid(field, why);
    }

    static Problem of(KvException failure) {
        if (failure instanceof InvalidRequestException invalid) {
            return of(invalid, invalid.field().equals("request") ? "" : Fields.nameOf(invalid));
        }
        return new Problem(
                typeOf(failure),
                "",
                // Its message has the receipt in decimal.
                failure instanceof DeliveryGoneException
                        ? "the receipt has timed out, or was already used"
                        : String.valueOf(failure.getMessage()),
                failure.outcome(),
                failure instanceof OverloadedException overloaded ? overloaded.retryAfter() : Duration.ZERO);
    }

    /** A defect of the gateway, which may have happened after a write. */
    static Problem internal() {
        return new Problem(ProblemType.INTERNAL, "", "the gateway failed; see its log", Outcome.UNKNOWN, Duration.ZERO);
    }

    /** The failure of a request that takes several writes, of which the earlier ones may have been applied. */
    static Problem partly(UnavailableException failure) {
        return unknown("a part may have been applied; repeat the request: " + failure.getMessage());
    }

    static Problem unknown(String detail) {
        return new Problem(ProblemType.OUTCOME_UNKNOWN, "", detail, Outcome.UNKNOWN, Duration.ZERO);
    }

    private static ProblemType typeOf(KvException failure) {
        if (failure.outcome() == Outcome.UNKNOWN) {
            return ProblemType.OUTCOME_UNKNOWN;
        } else if (failure instanceof RejectedException rejected) {
            return typeOfRejection(rejected);
        } else if (failure instanceof OutOfSpaceException) {
            return ProblemType.OUT_OF_SPACE;
        } else if (failure instanceof OverloadedException) {
            return ProblemType.TOO_MANY_REQUESTS;
        } else if (failure instanceof ProtocolMismatchException) {
            return ProblemType.UNSUPPORTED;
        }
        return failure instanceof ServerFaultException ? ProblemType.INTERNAL : ProblemType.UNAVAILABLE;
    }

    private static ProblemType typeOfRejection(RejectedException rejected) {
        return switch (rejected) {
            case PermissionDeniedException _ -> ProblemType.PERMISSION_DENIED;
            case QueueNotFoundException _ -> ProblemType.QUEUE_NOT_FOUND;
            case NoBindingException _ -> ProblemType.NO_BINDING;
            case LeaseNotFoundException _ -> ProblemType.LEASE_NOT_FOUND;
            case KeyNotFoundException _ -> ProblemType.KEY_NOT_FOUND;
            case OutOfBoundsException _ -> ProblemType.OUT_OF_BOUNDS;
            case NotANumberException _ -> ProblemType.NOT_A_NUMBER;
            case OverflowException _ -> ProblemType.OVERFLOW;
            case DuplicateMessageException _ -> ProblemType.DUPLICATE_MESSAGE;
            case QueueNotEmptyException _ -> ProblemType.QUEUE_NOT_EMPTY;
            case FenceException _ -> ProblemType.FENCED;
            case DeliveryGoneException _ -> ProblemType.DELIVERY_GONE;
            case CompactedException _ -> ProblemType.COMPACTED;
            case QueueFullException _ -> ProblemType.QUEUE_FULL;
            case LimitReachedException limit ->
                limit.isLasting() ? ProblemType.LIMIT_REACHED : ProblemType.TOO_MANY_REQUESTS;
            default -> ProblemType.INVALID_REQUEST;
        };
    }

    /** Returns this problem as one that an entry of the request has caused. */
    Problem at(String path) {
        return new Problem(type, path, path + ": " + getMessage(), outcome, retryAfter);
    }

    private static String shortened(String text) {
        return text.length() > TEXT_CHARS_MAX ? text.substring(0, TEXT_CHARS_MAX) + "..." : text;
    }

    Reply reply() {
        Reply reply = Reply.json(type.status, json -> {
                    json.text("type", type.uri())
                            .text("title", type.title)
                            .count("status", type.status)
                            .text("detail", String.valueOf(getMessage()))
                            .text("outcome", Fields.word(outcome))
                            .textUnlessEmpty("field", field);
                })
                .with("Content-Type", "application/problem+json");
        long seconds = Math.max(1, retryAfter.plusMillis(999).toSeconds());
        return type.isTransient() ? reply.with("Retry-After", Long.toString(seconds)) : reply;
    }
}
