package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the store rejects a request. Nothing was changed, and every member would have made the same decision,
 * except for a {@linkplain Admin#change membership change} that had started.
 */
public abstract sealed class RejectedException extends KvException
        permits ConflictException,
                CompactedException,
                FutureRevisionException,
                KeyNotFoundException,
                DuplicateKeyException,
                LeaseNotFoundException,
                LeaseExistsException,
                LimitReachedException,
                FenceException,
                MembershipException,
                BackupException,
                PermissionDeniedException,
                AccessException,
                QueueNotFoundException,
                QueueFullException,
                NoBindingException,
                QueueNotEmptyException,
                DuplicateMessageException,
                DeliveryGoneException,
                OutOfBoundsException,
                NotANumberException,
                OverflowException {
    private static final long serialVersionUID = 1;

    RejectedException(String message, boolean retryable, @Nullable RequestId requestId) {
        super(message, Outcome.NOT_APPLIED, retryable, requestId, null);
    }

    RejectedException(String message, Outcome outcome, boolean retryable) {
        super(message, outcome, retryable, null, null);
    }
}
