package io.ratiskv.server.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.ReservationRequest;
import io.ratiskv.protocol.ReservationResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.reservation.Claim;
import io.ratiskv.server.reservation.Reservations;
import io.ratiskv.server.reservation.Reservations.Answer;
import java.util.List;
import java.util.stream.Stream;

/**
 * Passes requests for reservations, and the commits of transactions that take turns, to {@link Reservations}. The time
 * that they wait there is not part of their measured latency.
 *
 * <p>Thread: any; never blocks.
 */
final class ReservationRequests {
    private static final long HOLD_MAX_MS = 5_000;
    private static final int BYTES_MAX = 256 << 10;

    private final RequestServices services;
    private final FrontEndLimits limits;
    private final ContentionReport contention;
    private final Reservations reservations;

    ReservationRequests(RequestServices services, FrontEndLimits limits, ContentionReport contention) {
        this.services = services;
        this.limits = limits;
        this.contention = contention;
        this.reservations = new Reservations(() -> services.status().get().isLeader(), limits.inFlightMax() / 2);
    }

    void answer(Request request, long deadlineNanos, PendingReply reply) {
        ReservationRequest reservation = request.getReservation();
        LogStatus status = services.status().get();
        if (!status.isLeader()) {
            reply.refused(Refusal.notLeader(status, limits.retryAfter()));
        } else if (reservation.getRelease()) {
            reservations.release(reservation.getId());
            answer(reply, Answer.REFUSED);
        } else if (reservation.getSerializedSize() > BYTES_MAX) {
            answer(reply, Answer.REFUSED);
        } else {
            reservations.request(
                    reservation.getId(),
                    reply.connection(),
                    new Claim(
                            writable(reservation.getReadsList(), reply),
                            writable(reservation.getWritesList(), reply),
                            writable(reservation.getLimitedReadsList(), reply)),
                    Math.min(nanos(reservation.getWaitMs()), deadlineNanos - reply.begunNanos()),
                    Math.min(nanos(reservation.getHoldMs()), MILLISECONDS.toNanos(HOLD_MAX_MS)),
                    (answer, awaitedKey) -> {
                        contention.waited(reply, awaitedKey, reply.begunNanos() - nanos(reservation.getQueuedMs()));
                        answer(reply, answer);
                    });
        }
    }

    private static long nanos(int unsignedMillis) {
        return MILLISECONDS.toNanos(Integer.toUnsignedLong(unsignedMillis));
    }

    /** A user cannot delay the writers of keys that it may not write itself. */
    private Stream<KeyInterval> writable(List<KeyRange> ranges, PendingReply reply) {
        Permissions now = services.admin().access().permissions();
        long user = now.idOf(reply.caller());
        return ranges.stream()
                .map(ReservationRequests::interval)
                .filter(keys -> now.allowAll(reply.caller()) || now.grants(user, Verb.WRITE, keys));
    }

    private static void answer(PendingReply reply, Answer answer) {
        reply.woken(reply.connection().nowNanos());
        reply.answered(Response.newBuilder()
                .setReservation(ReservationResponse.newBuilder()
                        .setGranted(answer != Answer.REFUSED)
                        .setContended(answer == Answer.CONTENDED)));
    }

    /** Runs {@code submit} when the commit no longer has to wait, at the latest after half of its time. */
    void whenDue(Request request, long deadlineNanos, PendingReply reply, Runnable submit) {
        long arrived = reply.connection().nowNanos();
        reservations.commit(
                request.getReservationId(),
                reply.connection(),
                () -> claim(request),
                (deadlineNanos - arrived) / 2,
                (settled, awaitedKey) -> {
                    contention.waited(reply, awaitedKey, arrived);
                    reply.woken(reply.begunNanos() + reply.connection().nowNanos() - arrived);
                    reply.whenEnded(response -> {
                        settled.run();
                        if (request.hasCommit()) {
                            contention.answered(reply, response);
                        }
                    });
                    submit.run();
                });
    }

    private static Claim claim(Request request) {
        CommitRequest commit = request.getCommit();
        List<Operation> writes = request.hasTxn() ? request.getTxn().getSuccessList() : commit.getWritesList();
        return new Claim(
                commit.getReadsList().stream().map(ReservationRequests::interval),
                writes.stream().flatMap(ReservationRequests::written));
    }

    private static Stream<KeyInterval> written(Operation write) {
        return switch (write.getOperationCase()) {
            case PUT -> Stream.of(interval(write.getPut().getKey(), ByteString.EMPTY));
            case ADD -> Stream.of(interval(write.getAdd().getKey(), ByteString.EMPTY));
            case DELETE_RANGE ->
                Stream.of(interval(
                        write.getDeleteRange().getKey(), write.getDeleteRange().getRangeEnd()));
            case RANGE, TXN, SEND, SETTLE, OPERATION_NOT_SET -> Stream.empty();
        };
    }

    private static KeyInterval interval(KeyRange range) {
        return interval(range.getKey(), range.getRangeEnd());
    }

    private static KeyInterval interval(ByteString key, ByteString end) {
        return KeyInterval.of(key.toByteArray(), end.toByteArray());
    }

    void closed(Connection connection) {
        reservations.closed(connection);
    }

    void drain() {
        reservations.clear();
    }
}
