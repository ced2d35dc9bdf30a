package io.ratiskv.gateway.rest;

import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeliveryGoneException;
import io.ratiskv.client.DuplicateKeyException;
import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.ErrorDetail.Kind;
import io.ratiskv.client.FenceException;
import io.ratiskv.client.KeyNotFoundException;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.Message;
import io.ratiskv.client.NoBindingException;
import io.ratiskv.client.NotANumberException;
import io.ratiskv.client.Op;
import io.ratiskv.client.OutOfBoundsException;
import io.ratiskv.client.OverflowException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.RejectedException;
import io.ratiskv.client.Settlement;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Finds the operation for which a member has rejected a transaction. */
final class FailedEntries {
    private final List<Op> operations;

    private FailedEntries(List<Op> operations) {
        this.operations = operations;
    }

    /** Returns the index of an operation that has caused the rejection, or nothing if that is not certain. */
    static OptionalInt indexOf(RejectedException rejected, List<Op> operations) {
        return new FailedEntries(operations).find(rejected, rejected.detail());
    }

    private OptionalInt find(RejectedException rejected, ErrorDetail detail) {
        String subject = detail.subject().utf8();
        // Of two operations that exclude each other, the second is the cause.
        return switch (rejected) {
            case DeliveryGoneException _ ->
                matching(op -> op instanceof Settlement one && subject.equals(Long.toString(one.token())))
                        .max();
            case DuplicateKeyException duplicate ->
                matching(op -> writes(op, duplicate.key())).max();
            case DuplicateMessageException duplicate ->
                sendTo(duplicate.queue(), sent -> subject.equals(sent.messageId()));
            case QueueFullException full -> sendTo(full.queue(), any -> true);
            case QueueNotFoundException missing ->
                matching(op -> op instanceof Message sent && sent.queue().equals(missing.queue()))
                        .min();
            case NoBindingException unrouted ->
                matching(op -> op instanceof Message sent
                                && sent.topic().equals(unrouted.topic())
                                && (detail.kind() != Kind.UNMATCHED_ROUTING_KEY || subject.equals(sent.routingKey())))
                        .min();
            case LeaseNotFoundException _ ->
                matching(op -> op instanceof Put put && subject.equals(Long.toString(put.lease())))
                        .min();
            case FenceException fenced ->
                matching(op -> writes(op, fenced.key())).min();
            case KeyNotFoundException missing ->
                matching(op -> writes(op, missing.key())).min();
            case OutOfBoundsException outside ->
                matching(op -> writes(op, outside.key())).min();
            case NotANumberException other ->
                matching(op -> writes(op, other.key())).min();
            case OverflowException overflow ->
                matching(op -> writes(op, overflow.key())).min();
            case PermissionDeniedException _ ->
                matching(op -> isDenied(op, detail)).min();
            default -> OptionalInt.empty();
        };
    }

    /** A send to a topic is the cause only if no other topic could have reached the queue. */
    private OptionalInt sendTo(String queue, Predicate<Message> fits) {
        OptionalInt direct = matching(
                        op -> op instanceof Message sent && sent.queue().equals(queue) && fits.test(sent))
                .max();
        Predicate<Op> published =
                op -> op instanceof Message sent && !sent.topic().isEmpty() && fits.test(sent);
        long routes = operations.stream()
                .filter(published)
                .map(Message.class::cast)
                .map(sent -> List.of(sent.topic(), sent.routingKey()))
                .distinct()
                .count();
        return direct.isEmpty() && routes == 1 ? matching(published).max() : direct;
    }

    private static boolean writes(Op op, Bytes key) {
        return (op instanceof Put put && put.key().equals(key))
                || (op instanceof Add add && add.key().equals(key))
                || (op instanceof Delete delete && delete.range().contains(key));
    }

    private static boolean isDenied(Op op, ErrorDetail detail) {
        if (op instanceof Message sent) {
            return detail.equals(ErrorDetail.of(Kind.SEND_DENIED, sent.queue() + sent.topic()));
        }
        boolean isNeeded =
                detail.kind() == Kind.WRITE_DENIED || (detail.kind() == Kind.READ_DENIED && op instanceof Add);
        return isNeeded && writes(op, detail.subject());
    }

    private IntStream matching(Predicate<Op> test) {
        return IntStream.range(0, operations.size()).filter(index -> test.test(operations.get(index)));
    }
}
