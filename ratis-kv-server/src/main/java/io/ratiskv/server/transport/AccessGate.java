package io.ratiskv.server.transport;

import io.ratiskv.protocol.AccessMode;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.WouldBeDenied;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.CommandNeeds;
import io.ratiskv.server.access.FenceRules;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.RequestNeeds;
import io.ratiskv.server.access.StateFacts;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.read.ReadService;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sees to it that callers get only what they may have. Reads are checked after they were made, and writes when they are
 * applied: this puts the user's id on them, and keeps what is forbidden anyway from filling the log.
 *
 * <p>Thread: any; never blocks.
 */
final class AccessGate {
    private static final int REPORTED_MAX = 100;

    private final AccessCheck access;
    private final ReadService reads;
    private final FrontEndLimits limits;
    private final Collection<Connection> connections;
    private final DryRun dryRun = new DryRun();

    AccessGate(AccessCheck access, ReadService reads, FrontEndLimits limits, Collection<Connection> connections) {
        this.connections = connections;
        this.access = access;
        this.reads = reads;
        this.limits = limits;
    }

    /** Why the caller may not have the answer, by permissions as new as the state that was read; null: it may. */
    @Nullable
    Refusal refusal(Request request, PendingReply reply) {
        Refusal refusal = access.refusal(reply.caller(), request);
        if (refusal == null) {
            served(request, reply);
        }
        return refusal;
    }

    /** A watch is opened; the hub sees to it that it is allowed. */
    void watches(Request watch, PendingReply reply) {
        served(watch, reply);
    }

    private void served(Request request, PendingReply reply) {
        Permissions now = access.permissions();
        if (DryRun.isOn(now)) {
            dryRun.look(now, reply.caller(), RequestNeeds.of(request, StateFacts.UNKNOWN), nowNanos(reply));
        }
    }

    /** What the caller asks about permissions. */
    AccessQueryResponse answer(AccessQueryRequest request, PendingReply reply) {
        AccessQueryResponse answer = access.answer(request, reply.caller());
        Permissions now = access.permissions();
        // It names users and keys.
        if (!answer.hasStatus() || !DryRun.isOn(now) || !now.isObserver(reply.caller())) {
            return answer;
        }
        lookAtOpenWatches(now, nowNanos(reply));
        return answer.toBuilder()
                .setStatus(answer.getStatus().toBuilder()
                        .addAllWouldBeDenied(dryRun.report(REPORTED_MAX, nowNanos(reply))))
                .build();
    }

    /** They may have been opened days ago, and their clients ask for nothing else. */
    private void lookAtOpenWatches(Permissions now, long nowNanos) {
        for (Connection connection : connections) {
            for (WatchRequest watch : connection.watches().requests()) {
                dryRun.look(now, connection.caller(), RequestNeeds.read(watch.getKey(), watch.getRangeEnd()), nowNanos);
            }
        }
    }

    private static long nowNanos(PendingReply reply) {
        return reply.connection().nowNanos();
    }

    /**
     * Runs something that does not read the replicated state, if the caller may ask for it. Who may not as far as this member
     * knows is looked at again once it knows everything that was acknowledged.
     */
    void ifAllowed(Request request, PendingReply reply, long deadlineNanos, Runnable run) {
        if (refusal(request, reply) == null) {
            run.run();
            return;
        }
        reads.whenFresh(
                0,
                deadlineNanos,
                () -> {
                    Refusal refusal = refusal(request, reply);
                    if (refusal == null) {
                        run.run();
                    } else {
                        reply.refused(refusal);
                    }
                },
                reply::refused);
    }

    /** Whether this leader does not know all users yet: its first entry is still to be applied. */
    boolean mustWait(LogStatus status, PendingReply reply) {
        return !status.leaderReady()
                && (!reply.caller().equals(Caller.NOBODY)
                        || access.permissions().areUsed());
    }

    /** Why a write is not taken from this caller, whatever it is; null: it is. */
    @Nullable
    Refusal refuseWrite(Request request, PendingReply reply) {
        Caller caller = reply.caller();
        if (request.hasAccess() && caller.equals(Caller.NOBODY)) {
            return new Refusal(
                    ErrorCode.UNAUTHENTICATED,
                    "users and roles are administered over TLS alone, by who proves who they are: give this cluster"
                            + " certificates, and use a member's for the first user",
                    "tls",
                    0,
                    0,
                    0,
                    0,
                    null,
                    null);
        }
        // A member's certificate writes no earlier: the first user is made only while nothing is stored.
        return access.isBeginning()
                ? Refusal.of(ErrorCode.UNAVAILABLE, "the cluster is new: its first user is being made")
                        .retryAfter(limits.retryAfter())
                : null;
    }

    /** Who would be cut off if permissions were required from now on, as far as this leader knows. */
    private @Nullable Error notReady(AccessRequest change, Permissions now, PendingReply reply) {
        if (change.hasRevokeCertificate()
                && access.isOwnCertificate(
                        change.getRevokeCertificate().getFingerprint().toByteArray())) {
            return notReady("the leader uses this certificate itself; if all members do, none could reach another any"
                    + " more. Give the members new certificates first, then revoke the old one. If no other member has"
                    + " it, have another one lead: kvctl member move-leader");
        }
        if (!change.hasMode() || change.getMode() != AccessMode.REQUIRED || change.getForce() || now.areRequired()) {
            return null;
        }
        List<String> members = access.membersWithoutTls();
        if (!members.isEmpty()) {
            return notReady("members without TLS would be cut off: " + String.join(", ", members)
                    + ". Start them with security.certificates, or force it");
        }
        lookAtOpenWatches(now, nowNanos(reply));
        List<WouldBeDenied> denials = dryRun.report(1, nowNanos(reply));
        return denials.isEmpty()
                ? null
                : notReady(DryRun.text(denials.get(0)) + ". See 'kvctl security preview' for more, or force it");
    }

    private static Error notReady(String message) {
        return Error.newBuilder()
                .setCode(ErrorCode.ACCESS_REFUSED)
                .setField("not-ready")
                .setMessage(message)
                .build();
    }

    /** The id that goes into the log with a write. */
    long userOf(Request request, PendingReply reply) {
        Permissions now = access.permissions();
        return now.areUsed() || request.hasAccess() ? now.idOf(reply.caller()) : Permissions.NOBODY;
    }

    /** Why the caller's roles, or the state of the cluster, do not allow the command; null if they do. */
    private @Nullable Error denial(Command command, Permissions now, PendingReply reply) {
        Caller caller = reply.caller();
        if (now.allowAll(caller) && !command.hasAccess()) {
            if (DryRun.isOn(now)) {
                dryRun.look(now, caller, CommandNeeds.of(command, StateFacts.UNKNOWN), nowNanos(reply));
            }
            return null;
        }
        if (now.grantPut(command.getUser(), command) || now.replacesOwnPassword(command)) {
            return null;
        }
        Error denied = now.refusal(caller, CommandNeeds.of(command, StateFacts.UNKNOWN));
        return denied != null ? denied : notReady(command.getAccess(), now, reply);
    }

    /** Stands in for the rules that are checked at apply time from {@link LogFormat#OWNED_GRANTS} on. */
    private @Nullable Error denialOfOlderFormat(Command command, Permissions now) {
        boolean concerned = command.getFencesCount() > 0 || command.hasProtect() || command.hasAccess();
        if (!concerned || access.logFormat() >= LogFormat.OWNED_GRANTS) {
            return null;
        }
        if (command.getProtect().getRemove() && !now.mayUse(command.getUser(), Permissions.NOBODY)) {
            return FenceRules.liftNeedsAdmin(command.getProtect());
        }
        if (now.replacesOwnPassword(command) && !now.administers(command.getUser())) {
            return Error.newBuilder()
                    .setCode(ErrorCode.PERMISSION_DENIED)
                    .setField("admin")
                    .setMessage("users can change their own password from log format " + LogFormat.OWNED_GRANTS
                            + " on: ask an administrator to change it, or to raise raft.log-format")
                    .build();
        }
        return FenceRules.unissuedToken(command, access.revision());
    }

    /**
     * Whether {@link #admit} must wait for a read barrier. A client may have its token from a member that has applied more
     * than this leader.
     */
    boolean needsFreshRevision(Command command) {
        return command.getFencesCount() > 0
                && access.logFormat() < LogFormat.OWNED_GRANTS
                && FenceRules.unissuedToken(command, access.revision()) != null;
    }

    /**
     * The command as it is proposed. What is not to be done has no body any more: only whether it was done before is still
     * to be found out. Null: it is refused, because it has no id by which it could have been done before.
     *
     * @param command valid by itself
     */
    @Nullable
    Command admit(Command command, PendingReply reply) {
        Permissions now = access.permissions();
        Error denied = denial(command, now, reply);
        if (denied == null) {
            denied = denialOfOlderFormat(command, now);
        }
        if (denied == null) {
            return command.hasAccess() && now.loginSecret().isEmpty()
                    ? command.toBuilder()
                            .setLoginSecret(UserPasswords.newSecret())
                            .build()
                    : command;
        }
        // Before access is used nothing like it can have been done, and older builds still read the log.
        if (!command.hasWriteId() || !now.areUsed()) {
            reply.refused(denied);
            return null;
        }
        if (command.getUser() == Permissions.NOBODY && now.areRequired()) {
            // What applying it would answer: no session is nobody's then.
            reply.refused(new Refusal(ErrorCode.SESSION_NOT_FOUND, denied.getMessage(), "", 0, 0, 0, 0, null, null));
            return null;
        }
        if (!reply.connection().mayLogDenial()) {
            reply.refused(Refusal.overloaded(
                    "this connection sends more forbidden writes than the log takes",
                    LoggedDenials.PER_SECOND_MAX,
                    limits.retryAfter()));
            return null;
        }
        return Command.newBuilder()
                .setWriteId(command.getWriteId())
                .setUser(command.getUser())
                .setDenied(denied)
                .build();
    }
}
