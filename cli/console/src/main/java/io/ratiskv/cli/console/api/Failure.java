package io.ratiskv.cli.console.api;

import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KeyNotFoundException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.RejectedException;
import io.ratiskv.client.TlsException;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.transactions.saga.SagaException;
import io.ratiskv.transactions.saga.UnknownSagaException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The error response for a failed request.
 *
 * @param status the HTTP status
 * @param json the response body
 */
public record Failure(int status, String json) {
    /** Such as {@code QUEUE_NOT_FOUND:}, with which the client begins the messages of members. */
    private static final Pattern ERROR_CODE = Pattern.compile("^(\\S+ rejected the connection with )?[A-Z][A-Z_]+: ");

    public static Failure of(Throwable cause) {
        if (cause instanceof Refused refused) {
            Json answer = new Json().put("error", error(refused.code(), cause, "not-applied"));
            refused.more().forEach(answer::put);
            return new Failure(refused.status(), answer.done().compact());
        }
        if (cause instanceof UnknownSagaException) {
            return failure(404, "not-found", cause, "not-applied");
        }
        if (cause instanceof SagaException) {
            return failure(409, "refused", cause, "not-applied");
        }
        if (cause instanceof KvException refused) {
            return ofClient(refused);
        }
        return failure(500, "fault", cause, "unknown");
    }

    /** Returns whether this is an internal error, which should be logged. */
    public boolean isFault() {
        return status == 500;
    }

    private static Failure ofClient(KvException cause) {
        String outcome = cause.outcome().name().toLowerCase(Locale.ROOT).replace('_', '-');
        if (cause instanceof PermissionDeniedException) {
            return failure(403, "denied", cause, outcome);
        }
        if (cause instanceof TooLargeException) {
            return failure(413, "too-large", cause, outcome);
        }
        if (cause instanceof InvalidRequestException) {
            return failure(400, "invalid", cause, outcome);
        }
        if (cause instanceof QueueNotFoundException || cause instanceof KeyNotFoundException) {
            return failure(404, "not-found", cause, outcome);
        }
        if (cause instanceof CompactedException) {
            return failure(410, "compacted", cause, outcome);
        }
        if (cause instanceof RejectedException) {
            return failure(409, "refused", cause, outcome);
        }
        if (cause instanceof OverloadedException) {
            return failure(429, "busy", cause, outcome);
        }
        boolean isAway = cause instanceof UnavailableException
                || cause instanceof TlsException
                || cause instanceof ClientClosedException
                || outcome.equals("unknown");
        return failure(isAway ? 503 : 500, isAway ? "unavailable" : "fault", cause, outcome);
    }

    private static Failure failure(int status, String code, Throwable cause, String outcome) {
        return new Failure(
                status,
                new Json().put("error", error(code, cause, outcome)).done().compact());
    }

    private static JsonValue error(String code, Throwable cause, String outcome) {
        String message = cause.getMessage();
        return new Json()
                .text("code", code)
                .text(
                        "message",
                        message == null
                                ? cause.getClass().getSimpleName()
                                : ERROR_CODE.matcher(message).replaceFirst(""))
                .text("outcome", outcome)
                .done();
    }
}
