package io.ratiskv.client.internal.codec;

import io.ratiskv.client.AccessException;
import io.ratiskv.client.BackupException;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.ConflictException;
import io.ratiskv.client.DeliveryGoneException;
import io.ratiskv.client.DuplicateKeyException;
import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.ErrorDetail.Kind;
import io.ratiskv.client.FenceException;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyNotFoundException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.LeaseExistsException;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.MembershipException;
import io.ratiskv.client.NoBindingException;
import io.ratiskv.client.NotANumberException;
import io.ratiskv.client.OutOfBoundsException;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.OverflowException;
import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.client.QueueNotEmptyException;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.Quota;
import io.ratiskv.client.QuotaExceededException;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.ServerFaultException;
import io.ratiskv.client.SessionExpiredException;
import io.ratiskv.client.SessionFencedException;
import io.ratiskv.client.StaleReadException;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.UnavailableException.Tried;
import io.ratiskv.client.WrongClusterException;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.QuotaErrors;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts failures to the exceptions of the public API. */
public final class Errors {
    private Errors() {}

    /** Converts the failure of a read, or of any other request without effects. */
    public static KvException ofRead(Failure failure) {
        return toException(failure, null);
    }

    /** Converts the failure of a write that has a request id. The caller handles the write's sequence number. */
    public static KvException ofWrite(Failure failure, RequestId id) {
        if (failure.own() instanceof ClientClosedException closed) {
            return new ClientClosedException(
                    String.valueOf(closed.getMessage()),
                    failure.maybeApplied() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED,
                    id);
        }
        Error error = failure.error();
        boolean decided = failure.isFinal() && error != null && ErrorKind.of(error.getCode()) == ErrorKind.REJECTED;
        if (failure.maybeApplied() && !decided) {
            String last = error == null ? "" : "; last response: " + sentence(error);
            return new OutcomeUnknownException(
                    "the write " + id + " was sent, and its outcome could not be determined: " + failure.reason() + last
                            + listTried(failure.tried()),
                    id,
                    failure.tried(),
                    failure.own());
        }
        return toException(failure, id);
    }

    private static KvException toException(Failure failure, @Nullable RequestId id) {
        if (failure.own() != null) {
            return failure.own();
        }
        Error error = failure.error();
        if (error == null) {
            return new UnavailableException(failure.reason() + listTried(failure.tried()), failure.tried(), id);
        }
        return failure.isFinal() ? decided(error, failure.maybeApplied(), id) : ranOut(failure, error, id);
    }

    private static KvException ranOut(Failure failure, Error error, @Nullable RequestId id) {
        String message = failure.reason() + "; last response: " + sentence(error) + listTried(failure.tried());
        Duration retryAfter = Duration.ofMillis(error.getRetryAfterMs());
        if (QuotaErrors.isRate(error.getCode(), error.getField())) {
            return new RateLimitedException(error.getMessage(), error.getLimit(), retryAfter, failure.tried(), id);
        }
        if (QuotaErrors.isStorage(error.getCode(), error.getField())) {
            Quota.Resource resource =
                    error.getField().equals(QuotaErrors.BYTES) ? Quota.Resource.BYTES : Quota.Resource.MESSAGES;
            return new QuotaExceededException(
                    error.getMessage(), resource, error.getLimit(), error.getActual(), retryAfter, failure.tried(), id);
        }
        return switch (error.getCode()) {
            case OUT_OF_SPACE ->
                new OutOfSpaceException(
                        message,
                        error.getField(),
                        error.getLimit(),
                        error.getActual(),
                        Duration.ofMillis(error.getRetryAfterMs()),
                        failure.tried(),
                        id);
            case OVERLOADED, SESSION_WINDOW_FULL ->
                new OverloadedException(message, Duration.ofMillis(error.getRetryAfterMs()), failure.tried(), id);
            case STALE_READ -> new StaleReadException(message, Duration.ofMillis(error.getActual()), failure.tried());
            default -> new UnavailableException(message, failure.tried(), id);
        };
    }

    /** The exception for the member's last error. */
    public static KvException decided(Error error, boolean maybeApplied, @Nullable RequestId id) {
        return typed(error, maybeApplied, id).initDetail(detail(error));
    }

    public static ErrorDetail detail(Error error) {
        if (error.getReason() != Error.Reason.NONE) {
            return ErrorDetail.of(reason(Kind.NONE, error.getReason().name()), error.getSubject());
        }
        return switch (error.getCode()) {
            case UNSUPPORTED_COMMAND -> ErrorDetail.of(Kind.LOG_FORMAT, "");
            case PERMISSION_DENIED, UNAUTHENTICATED -> denial(error);
            default -> ErrorDetail.NONE;
        };
    }

    private static ErrorDetail denial(Error error) {
        Bytes key = Bytes.of(error.getKey().asReadOnlyByteBuffer());
        return switch (error.getField()) {
            case "read" -> new ErrorDetail(Kind.READ_DENIED, key);
            case "write" -> new ErrorDetail(Kind.WRITE_DENIED, key);
            case "send" -> new ErrorDetail(Kind.SEND_DENIED, key);
            case "jwt", "jwt-expired" -> ErrorDetail.of(Kind.LOGIN_TOKEN, "");
            case "jwt-supplier" -> Refusals.TOKEN_SUPPLIER;
            case "certificate" -> ErrorDetail.of(Kind.CLIENT_CERTIFICATE, "");
            case "credentials", "login" -> ErrorDetail.of(Kind.LOGIN, "");
            default -> ErrorDetail.NONE;
        };
    }

    private static KvException typed(Error error, boolean maybeApplied, @Nullable RequestId id) {
        String message = sentence(error);
        Bytes key = Bytes.of(error.getKey().asReadOnlyByteBuffer());
        Outcome outcome = maybeApplied ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        return switch (error.getCode()) {
            case TOO_LARGE ->
                new TooLargeException(
                        error.getField(),
                        error.getLimit(),
                        error.getActual(),
                        message + exceededPart(error.getField()));
            case RESULT_TOO_LARGE -> new TooLargeException("result", error.getLimit(), error.getActual(), message);
            case WRONG_CLUSTER -> new WrongClusterException(message);
            case UNSUPPORTED_VERSION, UNSUPPORTED_COMMAND -> new ProtocolMismatchException(message);
            case COMPACTED -> new CompactedException(message, error.getRevision(), id);
            case FUTURE_REVISION -> new FutureRevisionException(message, error.getRevision(), id);
            case KEY_NOT_FOUND -> new KeyNotFoundException(message, key, id);
            case OUT_OF_BOUNDS -> new OutOfBoundsException(message, key, error.getActual(), error.getLimit(), id);
            case NOT_A_NUMBER -> new NotANumberException(message, key, id);
            case OVERFLOW -> new OverflowException(message, key, id);
            case LEASE_NOT_FOUND -> new LeaseNotFoundException(message, id);
            case LEASE_EXISTS -> new LeaseExistsException(message, id);
            case TOO_MANY_LEASES, LEASE_KEYS_FULL, TOO_MANY_PROTECTED, TOO_MANY_EXPIRING_KEYS ->
                new LimitReachedException(message, error.getLimit(), true, id);
            case TOO_MANY_IN_QUEUES -> new LimitReachedException(message, error.getLimit(), id);
            case QUEUE_NOT_FOUND ->
                error.getTopic().isEmpty()
                        ? new QueueNotFoundException(message, error.getField(), id)
                        : new NoBindingException(
                                message + "; nothing was applied. Correct the message, bind a queue first, or run"
                                        + " 'kvctl topic define " + error.getTopic() + " --unrouted discard'",
                                error.getTopic(),
                                id);
            case QUEUE_FULL -> new QueueFullException(message, error.getField(), error.getLimit(), id);
            case QUEUE_NOT_EMPTY -> new QueueNotEmptyException(message, error.getField(), id);
            case DUPLICATE_MESSAGE -> new DuplicateMessageException(message, error.getField(), id);
            case DELIVERY_GONE -> new DeliveryGoneException(message, id);
            case FENCE_STALE, FENCE_REQUIRED -> new FenceException(message, key, error.getActual(), id);
            case DUPLICATE_KEY -> new DuplicateKeyException(message, key, id);
            case CONFLICT ->
                new ConflictException(
                        key.isEmpty() ? message : message + "; the key is " + key, key, error.getRevision(), id);
            case SESSION_NOT_FOUND -> new SessionExpiredException(message, outcome, id);
            // Sent only for a write that was not applied before the session was taken over, and so never will be.
            case SESSION_FENCED -> new SessionFencedException(message, Outcome.NOT_APPLIED, id);
            case PERMISSION_DENIED, UNAUTHENTICATED -> new PermissionDeniedException(message, id);
            case TOO_MANY_SESSIONS ->
                new OverloadedException(message, Duration.ofMillis(error.getRetryAfterMs()), List.of(), id);
            // The write was applied long ago, as the server sees it, and its response was discarded.
            case RESULT_DISCARDED ->
                new ServerFaultException(message, id == null ? Outcome.NOT_APPLIED : Outcome.UNKNOWN, id);
            case ACCESS_REFUSED ->
                new AccessException(error.getMessage(), reason(AccessException.Reason.OTHER, error.getField()), id);
            case MEMBERSHIP_REFUSED ->
                new MembershipException(error.getMessage(), reason(MembershipException.Reason.OTHER, error.getField()));
            case BACKUP_REFUSED ->
                new BackupException(error.getMessage(), reason(BackupException.Reason.OTHER, error.getField()));
            case INVALID_ARGUMENT -> new InvalidArgumentException(error.getField(), error.getMessage());
            default -> new ServerFaultException(message, outcome, id);
        };
    }

    /** Returns the constant with this name, or {@code other} if this client does not know it. */
    private static <R extends Enum<R>> R reason(R other, String word) {
        String name = word.replace('-', '_').toUpperCase(Locale.ROOT);
        return Arrays.stream(other.getDeclaringClass().getEnumConstants())
                .filter(reason -> reason.name().equals(name))
                .findFirst()
                .orElse(other);
    }

    public static String sentence(Error error) {
        return error.getMessage().isEmpty() ? error.getCode().name() : error.getCode() + ": " + error.getMessage();
    }

    /** The caller of {@code transact} has not built the request, and so needs to be told what was counted. */
    public static String exceededPart(String field) {
        return switch (field) {
            case "commit.reads" ->
                " (the keys and ranges that a transaction reads); nothing was applied."
                        + " Read a range instead of its keys, or use peek";
            case "commit.writes" -> " (the writes, messages and settlements of a transaction); nothing was applied";
            default -> "";
        };
    }

    /** Formats the endpoints that were tried, for the end of a message. */
    public static String listTried(List<Tried> tried) {
        return tried.isEmpty()
                ? ""
                : tried.stream()
                        .map(one -> one.endpoint() + ": " + one.failure())
                        .collect(Collectors.joining("; ", " [", "]"));
    }

    /** Returns the exception for a range whose frames together exceed the client's limit. */
    public static KvException answerTooLarge(long bytes, long max) {
        return new TooLargeException(
                "range", max, bytes, "range: the result is larger than " + max + " bytes; read it in pages");
    }
}
