package io.ratiskv.server.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.HotKey;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.reservation.ContendedKeys;
import io.ratiskv.server.reservation.ContendedKeys.Counts;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reports the conflicts and waits of transactions: their totals as metrics, and their keys on request. Thread-safe. */
final class ContentionReport {
    private static final int REPORTED_KEYS_MAX = 10;

    private final ContendedKeys keys = new ContendedKeys();

    /** Counts the response to a commit if it is a conflict. */
    void answered(PendingReply reply, byte[] response) {
        Error error;
        try {
            error = Response.parseFrom(response).getError();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("this member produced an invalid response", e);
        }
        if (error.getCode() == ErrorCode.CONFLICT) {
            reply.observer().conflicted();
            keys.add(
                    error.getKey().toByteArray(),
                    new Counts(1, 0, 0),
                    reply.connection().nowNanos());
        }
    }

    /** @param key null if the request has not waited */
    void waited(PendingReply reply, byte @Nullable [] key, long sinceNanos) {
        if (key != null) {
            long now = reply.connection().nowNanos();
            reply.observer().waitedForTurn(now - sinceNanos);
            keys.add(key, new Counts(0, 1, now - sinceNanos), now);
        }
    }

    /** Names only the keys that the caller may read. */
    List<HotKey> hottest(PendingReply reply, Permissions permissions) {
        long user = permissions.idOf(reply.caller());
        return keys.hottest(reply.connection().nowNanos()).stream()
                .limit(REPORTED_KEYS_MAX)
                .map(hot -> {
                    boolean mayRead = permissions.allowAll(reply.caller())
                            || permissions.grants(user, Verb.READ, KeyInterval.single(hot.getKey()));
                    return HotKey.newBuilder()
                            .setKey(mayRead ? ByteString.copyFrom(hot.getKey()) : ByteString.EMPTY)
                            .setConflicts(hot.getValue().conflicts())
                            .setWaits(hot.getValue().waits())
                            .setWaitedMs(
                                    TimeUnit.NANOSECONDS.toMillis(hot.getValue().waitedNanos()))
                            .build();
                })
                .toList();
    }
}
