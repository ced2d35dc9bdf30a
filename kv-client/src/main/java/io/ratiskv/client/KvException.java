package io.ratiskv.client;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The base class of all client failures. Its {@link #outcome} says whether the operation was applied. A call throws no
 * other exception, except {@link NullPointerException} and those from the application's own code, such as a transaction
 * body or a codec.
 *
 * <p>Exception messages are for human readers. Programs should check the exception's type and fields.
 */
public abstract sealed class KvException extends RuntimeException implements Cloneable
        permits InvalidRequestException,
                RejectedException,
                UnavailableException,
                OutcomeUnknownException,
                SessionLostException,
                WrongClusterException,
                ProtocolMismatchException,
                TlsException,
                ServerFaultException,
                ClientClosedException {
    private static final long serialVersionUID = 1;

    private Outcome outcome;
    private @Nullable String prefix;
    private final boolean retryable;
    private final transient @Nullable RequestId requestId;
    private transient volatile @Nullable ErrorDetail detail;

    KvException(
            String message,
            Outcome outcome,
            boolean retryable,
            @Nullable RequestId requestId,
            @Nullable Throwable cause) {
        super(message);
        if (cause != null) {
            // Otherwise it remains unset, for the interrupt that has aborted a call.
            initCause(cause);
        }
        this.outcome = outcome;
        this.retryable = retryable;
        this.requestId = requestId;
    }

    /** Returns whether the operation was applied. */
    public final Outcome outcome() {
        return outcome;
    }

    /**
     * Returns whether repeating the call later may succeed. The client has already retried it until the deadline. This
     * is never true while the outcome of a write is unknown: resolve it first. A membership change can be repeated.
     */
    public final boolean retryable() {
        return retryable;
    }

    /** Returns the request id, if the call was a write and had already been assigned one. */
    public final Optional<RequestId> requestId() {
        return Optional.ofNullable(requestId);
    }

    /** Returns what distinguishes this failure from others of its type, or {@link ErrorDetail#NONE}. */
    public final ErrorDetail detail() {
        return Objects.requireNonNullElse(detail, ErrorDetail.NONE);
    }

    /** Sets the detail of an exception that has not been thrown yet, and returns this exception. */
    public final KvException initDetail(ErrorDetail detail) {
        this.detail = detail;
        return this;
    }

    /**
     * Returns the failure of a {@linkplain Admin#change membership change} that may have started, and whose last
     * request ended with this exception. It has the same type and fields, but an unknown outcome.
     */
    public final KvException ofUnfinishedChange() {
        try {
            // Several calls may share this exception.
            KvException copy = (KvException) clone();
            copy.outcome = Outcome.UNKNOWN;
            copy.prefix = "if the change has started, it may still complete: ";
            return copy;
        } catch (CloneNotSupportedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    @Override
    public @Nullable String getMessage() {
        return prefix == null ? super.getMessage() : prefix + super.getMessage();
    }
}
