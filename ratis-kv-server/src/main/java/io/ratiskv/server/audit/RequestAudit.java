package io.ratiskv.server.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.NewToken;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.audit.AuditEvent.Action;
import io.ratiskv.server.audit.AuditEvent.Actor;
import io.ratiskv.server.jwt.JwtVerdict;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates audit events from requests and their responses.
 *
 * <p>Thread-safe.
 */
public final class RequestAudit {
    private static final Set<Integer> REFUSALS =
            Set.of(ErrorCode.PERMISSION_DENIED_VALUE, ErrorCode.UNAUTHENTICATED_VALUE);

    private static final Action LOGIN = Action.on("login", "", "");

    private static final Duration PRESENTED_AGAIN = Duration.ofHours(1);
    private static final int PRESENTED_MAX = 10_000;

    private final AuditLog log;

    /** When each event of {@link #presented} was last recorded, in nanoseconds; the oldest first. */
    private final Map<AuditEvent, Long> presented = new LinkedHashMap<>();

    public RequestAudit(AuditLog log) {
        this.log = log;
    }

    /**
     * Returns whether the request is audited regardless of its outcome, in which case it must be retained until it
     * completes.
     */
    public boolean wants(Request request) {
        return switch (request.getBodyCase()) {
            case PUT, DELETE_RANGE, TXN, COMMIT, PROTECT, LEASE_REVOKE -> log.covers(AuditLevel.WRITES);
            // Deliveries are not audited, with or without a consumer.
            case QUEUE ->
                !request.getQueue().hasReceive()
                        && log.covers(request.getQueue().hasAcceptRestore() ? AuditLevel.CHANGES : AuditLevel.WRITES);
            case COMPACT, SNAPSHOT, MEMBERSHIP -> log.covers(AuditLevel.CHANGES);
            // An operator's request; a client that closes its own session names its incarnation.
            case CLOSE_SESSION ->
                request.getCloseSession().getIncarnation() == Long.MAX_VALUE && log.covers(AuditLevel.CHANGES);
            case ACCESS -> !request.getAccess().hasRenewTokens() && log.covers(AuditLevel.CHANGES);
            // Requests for the chunks of a backup are not audited.
            case BACKUP -> request.getBackup().hasOpen() && log.covers(AuditLevel.CHANGES);
            case HELLO,
                    LOGIN,
                    CANCEL,
                    TUNNEL,
                    RANGE,
                    OPEN_SESSION,
                    SESSION_LIST,
                    RESOLVE,
                    STATUS,
                    HASH,
                    TERM,
                    READ_INDEX,
                    WATCH,
                    WATCH_CONTROL,
                    LEASE_GRANT,
                    LEASE_KEEP_ALIVE,
                    LEASE_TIME_TO_LIVE,
                    LEASE_LIST,
                    PROTECTED_RANGES,
                    WATCH_LIST,
                    IDENTIFY,
                    CONSUMER,
                    QUEUE_LIST,
                    TAKE,
                    QUEUE_STATUS,
                    PEEK,
                    REVISION_TIMES,
                    RESERVATION,
                    TOPIC_LIST,
                    ACCESS_QUERY,
                    BODY_NOT_SET -> false;
        };
    }

    /** Records a successful login. */
    public void loggedIn(Actor actor, AuditCredential credential) {
        if (log.covers(AuditLevel.CHANGES)) {
            log.record(new AuditEvent(actor, LOGIN, AuditEvent.OK, credential), 0);
        }
    }

    /**
     * Records a login with a certificate or JWT at a gateway or the HTTPS port, at most once an hour: gateways ask about it
     * every few seconds, and each scrape of metrics may be a new connection.
     */
    public void presented(Actor actor, AuditCredential credential) {
        AuditEvent event = new AuditEvent(actor, LOGIN, AuditEvent.OK, credential);
        long now = System.nanoTime();
        synchronized (presented) {
            Long last = presented.get(event);
            if (last != null && now - last < PRESENTED_AGAIN.toNanos()) {
                return;
            }
            presented.remove(event);
            presented.put(event, now);
            if (presented.size() > PRESENTED_MAX) {
                presented.remove(presented.keySet().iterator().next());
            }
        }
        loggedIn(actor, credential);
    }

    /** Records why a signed token was not accepted. */
    public void tokenRefused(Actor actor, JwtVerdict token) {
        ErrorCode why = token.outcome().isTransient() ? ErrorCode.UNAVAILABLE : ErrorCode.UNAUTHENTICATED;
        log.record(new AuditEvent(actor, LOGIN, word(why), AuditCredential.jwt(token)), 0);
    }

    /** Records that a valid credential names a user who does not exist or is disabled. */
    public void shutOut(String address, String name, AuditCredential credential) {
        if (log.covers(AuditLevel.CHANGES)) {
            Actor actor = new Actor(false, name, address);
            log.record(new AuditEvent(actor, LOGIN, word(ErrorCode.PERMISSION_DENIED), credential), 0);
        }
    }

    /**
     * Records a failed login. Each existing user gets its own line. Unknown names are merged into one line, because a
     * client can invent any number of them.
     *
     * @param name the attempted user name; empty if the login failed before one was sent
     */
    public void notLoggedIn(String address, String name, boolean isUser, ErrorCode why) {
        if (!log.covers(AuditLevel.CHANGES)) {
            return;
        }
        if (isUser || name.isEmpty()) {
            log.record(new AuditEvent(new Actor(false, name, address), LOGIN, word(why)), 0);
        } else {
            log.record(new AuditEvent(new Actor(false, "", address), LOGIN, word(why)), name);
        }
    }

    /**
     * Records a completed request, if it is audited or was denied.
     *
     * @param who called only if an event is recorded
     * @param wanted the request if {@link #wants} returned true; null if it is audited only when denied
     */
    public void answered(Supplier<Actor> who, Request.BodyCase body, @Nullable Request wanted, byte[] response) {
        if (wanted == null && !(log.covers(AuditLevel.CHANGES) && isRefusal(response))) {
            return;
        }
        Response answer = parse(response);
        Error error = answer.getError();
        if (REFUSALS.contains(error.getCodeValue())) {
            Action action = new Action(word(body), "", error.getField(), error.getKey(), ByteString.EMPTY);
            log.record(new AuditEvent(who.get(), action, word(error.getCode())), 0);
        } else if (wanted != null
                && wanted.getAccess().hasIssueToken()
                && who.get().isMember()) {
            tokenRequested(who.get(), wanted.getAccess().getIssueToken(), answer);
        } else if (wanted != null) {
            String outcome = answer.hasError() ? word(error.getCode()) : AuditEvent.OK;
            Actor actor = who.get();
            for (Action action : AuditedActions.of(wanted, answer)) {
                log.record(new AuditEvent(actor, action, outcome), revision(answer));
            }
        }
    }

    /** Records a gateway's request for a token as the login of its caller. */
    private void tokenRequested(Actor gateway, NewToken token, Response answer) {
        if (!answer.hasError()) {
            loggedIn(
                    new Actor(false, token.getUser(), token.getClientAddress(), gateway.name()),
                    AuditCredential.token(answer.getAccess().getRetainedPassword(), token.getDigest()));
        } else if (answer.getError().getCode() == ErrorCode.ACCESS_REFUSED) {
            notLoggedIn(
                    token.getClientAddress(),
                    token.getUser(),
                    !answer.getError().getKey().isEmpty(),
                    ErrorCode.UNAUTHENTICATED);
        }
    }

    /**
     * Decodes only the first field of a response and of its error, because most responses are not denials and need not
     * be parsed.
     */
    private static boolean isRefusal(byte[] response) {
        int tag = Response.ERROR_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
        if (response.length < 2 || response[0] != (byte) (tag | 0x80) || response[1] != (byte) (tag >> 7)) {
            return false;
        }
        try {
            CodedInputStream in = CodedInputStream.newInstance(response, 2, response.length - 2);
            in.readRawVarint32();
            return in.readTag() == (Error.CODE_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT)
                    && REFUSALS.contains(in.readEnum());
        } catch (IOException e) {
            throw new IllegalStateException("this member produced an invalid response", e);
        }
    }

    private static Response parse(byte[] response) {
        try {
            return Response.parseFrom(response);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("this member produced an invalid response", e);
        }
    }

    private static long revision(Response answer) {
        return switch (answer.getBodyCase()) {
            case PUT -> answer.getPut().getRevision();
            case DELETE_RANGE -> answer.getDeleteRange().getRevision();
            case TXN -> answer.getTxn().getRevision();
            case COMMIT -> answer.getCommit().getRevision();
            case LEASE_REVOKE -> answer.getLeaseRevoke().getRevision();
            default -> 0;
        };
    }

    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
