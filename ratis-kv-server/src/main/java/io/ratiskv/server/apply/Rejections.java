package io.ratiskv.server.apply;

import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.access.AccessRefusedException;
import io.ratiskv.server.lease.DeniedException;
import io.ratiskv.server.mvcc.CompactedException;
import io.ratiskv.server.mvcc.Conflict;
import io.ratiskv.server.mvcc.FutureRevisionException;
import io.ratiskv.server.mvcc.RangeTooLargeException;
import io.ratiskv.server.queue.QueueRefusedException;
import io.ratiskv.server.work.EntryWork;
import io.ratiskv.server.work.TooMuchWorkException;

/** Converts the store's refusals into protocol errors. */
final class Rejections {
    private Rejections() {}

    static Error of(CompactedException e) {
        return Error.newBuilder()
                .setCode(ErrorCode.COMPACTED)
                .setRevision(e.oldestReadable())
                .setMessage("the revision is compacted; the oldest readable one is " + e.oldestReadable())
                .build();
    }

    static Error of(FutureRevisionException e) {
        return Error.newBuilder()
                .setCode(ErrorCode.FUTURE_REVISION)
                .setRevision(e.newest())
                .setMessage("the revision is not there yet; the newest one is " + e.newest())
                .build();
    }

    static Error of(RangeTooLargeException e) {
        return Error.newBuilder()
                .setCode(ErrorCode.RESULT_TOO_LARGE)
                .setLimit(e.limit())
                .setMessage("nothing was changed: " + e.getMessage() + "; use smaller ranges")
                .build();
    }

    static Error tooMuchWork() {
        return Error.newBuilder()
                .setCode(ErrorCode.RESULT_TOO_LARGE)
                .setLimit(EntryWork.BUDGET)
                .setMessage(TooMuchWorkException.MESSAGE)
                .build();
    }

    static Error of(Conflict conflict) {
        return Error.newBuilder()
                .setCode(ErrorCode.CONFLICT)
                .setKey(UnsafeByteOperations.unsafeWrap(conflict.key()))
                .setRevision(conflict.revision())
                .setMessage("a key was changed at revision " + conflict.revision() + ", after it was read")
                .build();
    }

    static Error keyNotFound(byte[] key) {
        return Error.newBuilder()
                .setCode(ErrorCode.KEY_NOT_FOUND)
                .setKey(UnsafeByteOperations.unsafeWrap(key))
                .setMessage("the key does not exist, so there is no value or lease to keep")
                .build();
    }

    static Error of(DeniedException e) {
        byte[] key = e.key();
        Error.Builder error = Error.newBuilder()
                .setCode(
                        switch (e.reason()) {
                            case LEASE_NOT_FOUND -> ErrorCode.LEASE_NOT_FOUND;
                            case LEASE_EXISTS -> ErrorCode.LEASE_EXISTS;
                            case TOO_MANY_LEASES -> ErrorCode.TOO_MANY_LEASES;
                            case LEASE_KEYS_FULL -> ErrorCode.LEASE_KEYS_FULL;
                            case FENCE_STALE -> ErrorCode.FENCE_STALE;
                            case FENCE_REQUIRED -> ErrorCode.FENCE_REQUIRED;
                            case TOO_MANY_PROTECTED -> ErrorCode.TOO_MANY_PROTECTED;
                        })
                .setLimit(e.limit())
                .setActual(e.actual())
                .setMessage(String.valueOf(e.getMessage()));
        if (key != null) {
            error.setKey(UnsafeByteOperations.unsafeWrap(key));
        }
        if (e.reason() == DeniedException.Reason.LEASE_NOT_FOUND) {
            error.setReason(Error.Reason.MISSING_LEASE).setSubject(Long.toString(e.lease()));
        }
        return error.build();
    }

    static Error of(QueueRefusedException e) {
        return Error.newBuilder()
                .setReason(
                        switch (e.detail()) {
                            case NONE -> Error.Reason.NONE;
                            case TOKEN -> Error.Reason.GONE_DELIVERY;
                            case MESSAGE_ID -> Error.Reason.KNOWN_MESSAGE_ID;
                            case ROUTING_KEY -> Error.Reason.UNMATCHED_ROUTING_KEY;
                            case BYTES -> Error.Reason.QUEUE_BYTES;
                        })
                .setSubject(e.value())
                .setCode(
                        switch (e.reason()) {
                            case QUEUE_NOT_FOUND, NO_BINDING -> ErrorCode.QUEUE_NOT_FOUND;
                            case QUEUE_FULL -> ErrorCode.QUEUE_FULL;
                            case QUEUE_NOT_EMPTY -> ErrorCode.QUEUE_NOT_EMPTY;
                            case DUPLICATE_MESSAGE -> ErrorCode.DUPLICATE_MESSAGE;
                            case DELIVERY_GONE -> ErrorCode.DELIVERY_GONE;
                            case TOO_LARGE -> ErrorCode.TOO_LARGE;
                            case OTHER_LEASE -> ErrorCode.INVALID_ARGUMENT;
                            case TOO_MANY -> ErrorCode.TOO_MANY_IN_QUEUES;
                        })
                .setField(e.subject())
                .setTopic(e.reason() == QueueRefusedException.Reason.NO_BINDING ? e.subject() : "")
                .setLimit(e.limit())
                .setMessage(String.valueOf(e.getMessage()))
                .build();
    }

    static Error of(AccessRefusedException e) {
        return Error.newBuilder()
                .setCode(ErrorCode.ACCESS_REFUSED)
                .setField(e.reason().label())
                .setLimit(e.limit())
                .setMessage(String.valueOf(e.getMessage()))
                .build();
    }

    static Error leaseNotFound(long lease) {
        return Error.newBuilder()
                .setCode(ErrorCode.LEASE_NOT_FOUND)
                .setReason(Error.Reason.MISSING_LEASE)
                .setSubject(Long.toString(lease))
                .setMessage("lease " + lease + " does not exist, or has ended")
                .build();
    }
}
