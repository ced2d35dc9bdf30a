package io.ratiskv.server.transport;

import io.ratiskv.protocol.AccessMode;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.Credential;
import io.ratiskv.protocol.CredentialIdentity;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.RetainedPasswordUse;
import io.ratiskv.protocol.UserRevocation;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.WouldBeDenied;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.CommandNeeds;
import io.ratiskv.server.access.Needs;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.RequestNeeds;
import io.ratiskv.server.access.StateFacts;
import io.ratiskv.server.access.TokenTable;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.read.ReadService;
import io.ratiskv.server.transport.auth.RetainedLogins;
import io.ratiskv.server.transport.auth.UserPasswords;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Enforces permissions on requests. A read is checked after it has been executed, and a write when it is applied. For
 * writes, this class attaches the user's id and keeps commands that are certain to be denied from filling the log.
 *
 * <p>Thread-safe; never blocks.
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

    /**
     * Returns why the caller may not see the response, or null. The permissions are at least as new as the state that
     * was read.
     */
    @Nullable
    Refusal refusal(Request request, PendingReply reply) {
        Refusal refusal = access.refusal(reply.caller(), request);
        if (refusal == null) {
            served(request, reply);
        }
        return refusal;
    }

    /** Records a new watch for the dry run. The watch hub checks its permissions. */
    void watches(Request watch, PendingReply reply) {
        served(watch, reply);
    }

    private void served(Request request, PendingReply reply) {
        Permissions now = access.permissions();
        if (DryRun.isOn(now)) {
            Needs needs = RequestNeeds.of(WaiterRequests.withLeastNeeds(request), StateFacts.UNKNOWN);
            dryRun.count(now, reply.caller(), needs, nowNanos(reply));
        }
    }

    /** Responds to a query about permissions. */
    AccessQueryResponse answer(AccessQueryRequest request, PendingReply reply) {
        AccessQueryResponse answer = access.answer(request, reply.caller());
        Permissions now = access.permissions();
        if (answer.getRetainedPasswordsCount() > 0) {
            return withLogins(answer, now, reply.connection().security().retainedLogins());
        }
        // The dry run's report names users and keys, so only observers receive it.
        if (!answer.hasStatus() || !DryRun.isOn(now) || !now.isObserver(reply.caller())) {
            return answer;
        }
        countOpenWatches(now, nowNanos(reply));
        return answer.toBuilder()
                .setStatus(answer.getStatus().toBuilder()
                        .addAllWouldBeDenied(dryRun.report(now, REPORTED_MAX, nowNanos(reply))))
                .build();
    }

    /**
     * Verifies the signed tokens in a gateway's query. This precedes the read, so that unauthenticated callers cannot
     * occupy the read threads with signatures.
     *
     * @return what adds their identities to the response; complete at once if there are none
     */
    CompletableFuture<UnaryOperator<AccessQueryResponse>> verifyTokens(AccessQueryRequest query, PendingReply reply) {
        List<Credential> credentials = query.getIdentities().getCredentialsList();
        Map<Integer, CompletableFuture<Function<Permissions, CredentialIdentity>>> tokens = new HashMap<>();
        Caller caller = reply.caller();
        for (int i = 0; i < credentials.size(); i++) {
            if (caller.isMember() && !credentials.get(i).getJwt().isEmpty()) {
                tokens.put(i, reply.connection().security().verifyToken(credentials.get(i), caller.name()));
            }
        }
        return CompletableFuture.allOf(tokens.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> answer -> {
                    AccessQueryResponse.Builder completed = answer.toBuilder();
                    tokens.forEach((i, token) ->
                            completed.setIdentities(i, token.join().apply(access.permissions())));
                    return completed.build();
                });
    }

    /** Adds this member's connections and logins to a list of retained passwords. */
    private AccessQueryResponse withLogins(AccessQueryResponse answer, Permissions now, RetainedLogins retainedLogins) {
        Map<String, Integer> open = new HashMap<>();
        for (Connection connection : connections) {
            // The member at the other end counts a tunnel.
            if (!connection.isTunnel() && connection.usesRetainedPassword(now)) {
                open.merge(connection.caller().name(), 1, Integer::sum);
            }
        }
        AccessQueryResponse.Builder completed = answer.toBuilder();
        for (RetainedPasswordUse.Builder use : completed.getRetainedPasswordsBuilderList()) {
            use.setConnections(open.getOrDefault(use.getUser(), 0))
                    .setLastLoginMs(retainedLogins.lastMillis(now, use.getUser()));
        }
        return completed.build();
    }

    /** Adds open watches to the dry run. They may have been opened days ago by clients that send nothing else. */
    private void countOpenWatches(Permissions now, long nowNanos) {
        for (Connection connection : connections) {
            for (WatchRequest watch : connection.watches()) {
                Request least = WaiterRequests.withLeastNeeds(
                        Request.newBuilder().setWatch(watch).build());
                dryRun.count(now, connection.caller(), RequestNeeds.of(least.getWatch()), nowNanos);
            }
        }
    }

    private static long nowNanos(PendingReply reply) {
        return reply.connection().nowNanos();
    }

    /**
     * Runs an action that does not read the replicated state, if the caller is permitted. A denial is checked again
     * after a read barrier, because this member's permissions may be stale.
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

    /** Returns whether this leader may not know all users yet, because it has not applied its first entry. */
    boolean mustWait(LogStatus status, PendingReply reply) {
        return !status.leaderReady()
                && (!reply.caller().equals(Caller.NOBODY)
                        || access.permissions().areUsed());
    }

    /** Returns why no write of this kind is accepted from the caller at the moment, or null. */
    @Nullable
    Refusal refuseWrite(Request request, PendingReply reply) {
        Caller caller = reply.caller();
        if (request.hasAccess() && caller.equals(Caller.NOBODY)) {
            return Refusal.of(
                            ErrorCode.UNAUTHENTICATED,
                            "users and roles can be administered only by an authenticated client over TLS: give this"
                                    + " cluster certificates, and use a member's certificate to add the first user")
                    .field("tls");
        }
        // This also applies to member certificates, because the first user is created only while the store is empty.
        return access.isBeginning()
                ? Refusal.of(ErrorCode.UNAVAILABLE, "the cluster is new: its first user is being created")
                        .retryAfter(limits.retryAfter())
                : null;
    }

    /** Returns an error if this leader knows that the change would cut off members or clients, and null otherwise. */
    private @Nullable Error notReady(AccessRequest change, Permissions now, PendingReply reply) {
        if (change.hasRevokeCertificate()
                && access.isOwnCertificate(
                        change.getRevokeCertificate().getFingerprint().toByteArray())) {
            return notReady("the leader uses this certificate itself; if all members do, they could no longer reach"
                    + " each other. Give the members new certificates first, then revoke the old one. If no"
                    + " other member uses it, transfer leadership: kvctl member move-leader");
        }
        if (!change.hasMode() || change.getMode() != AccessMode.REQUIRED || change.getForce() || now.areRequired()) {
            return null;
        }
        List<String> members = access.membersWithoutTls();
        if (!members.isEmpty()) {
            return notReady("members without TLS would be cut off: " + String.join(", ", members)
                    + ". Start them with security.certificates, or force it");
        }
        countOpenWatches(now, nowNanos(reply));
        List<WouldBeDenied> denials = dryRun.report(now, 1, nowNanos(reply));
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

    /** Returns the user id that is stored in the log with a write. */
    long userOf(Request request, PendingReply reply) {
        Permissions now = access.permissions();
        return now.areUsed() || request.hasAccess() ? now.idOf(reply.caller()) : Permissions.NOBODY;
    }

    /** Why the caller's roles, or the state of the cluster, do not allow the command; null if they do. */
    private @Nullable Error denial(Command command, Permissions now, PendingReply reply) {
        Caller caller = reply.caller();
        if (now.allowAll(caller) && !command.hasAccess()) {
            if (DryRun.isOn(now)) {
                dryRun.count(now, caller, CommandNeeds.of(command, StateFacts.UNKNOWN), nowNanos(reply));
            }
            return null;
        }
        if (now.grantPut(command.getUser(), command) || now.replacesOwnPassword(command)) {
            return null;
        }
        Error denied = now.refusal(caller, CommandNeeds.of(command, StateFacts.UNKNOWN));
        if (denied == null && command.getAccess().hasIssueToken()) {
            return TokenTable.refusal(
                    now, command.getAccess().getIssueToken()); // Keeps wrong passwords out of the log.
        }
        return denied != null ? denied : notReady(command.getAccess(), now, reply);
    }

    /** Adds what only the leader knows to a change of access: a random secret, and the time. */
    private Command completed(Command command, Permissions now) {
        Command.Builder completed = command.toBuilder();
        if (now.loginSecret().isEmpty()) {
            completed.setLoginSecret(UserPasswords.newSecret());
        }
        if (command.getAccess().hasRemoveUser()) {
            completed.getAccessBuilder().setRecordRemoval(true);
        }
        if (command.getAccess().hasRevokeUserCertificates()) {
            UserRevocation.Builder revocation = completed.getAccessBuilder().getRevokeUserCertificatesBuilder();
            revocation.setIssuedUntilMs(Math.max(revocation.getIssuedUntilMs(), System.currentTimeMillis()));
        }
        return completed.build();
    }

    /**
     * Returns the command to propose. A denied command is proposed without its body, so that a retry of a write that
     * was already applied still receives the stored response. Returns null if the request was rejected immediately, for
     * example because it has no write id and so cannot be a retry.
     *
     * @param command a command that has passed validation
     */
    @Nullable
    Command admit(Command command, Request request, PendingReply reply) {
        Permissions now = access.permissions();
        if (request.hasAccessRevision() && request.getAccessRevision() != now.revision()) {
            reply.refused(Refusal.of(ErrorCode.ACCESS_REFUSED, "users or roles have changed since the client asked")
                    .field("changed"));
            return null;
        }
        Error denied = denial(command, now, reply);
        if (denied == null) {
            return command.hasAccess() ? completed(command, now) : command;
        }
        // Before access control is used, this cannot be a retry of a permitted write.
        if (!command.hasWriteId() || !now.areUsed()) {
            reply.refused(denied);
            return null;
        }
        if (command.getUser() == Permissions.NOBODY && now.areRequired()) {
            // This is what applying it would return: anonymous callers have no sessions once permissions are required.
            reply.refused(Refusal.of(ErrorCode.SESSION_NOT_FOUND, denied.getMessage()));
            return null;
        }
        if (!reply.connection().mayLogDenial()) {
            reply.refused(Refusal.overloaded(
                    "this connection sends too many forbidden writes",
                    Connection.LOGGED_DENIALS_PER_SECOND_MAX,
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
