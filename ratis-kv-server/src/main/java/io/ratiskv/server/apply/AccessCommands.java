package io.ratiskv.server.apply;

import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.AccessResponse;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.NewToken;
import io.ratiskv.server.access.AccessTable;
import io.ratiskv.server.access.CommandNeeds;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.StateFacts;
import io.ratiskv.server.access.TokenTable;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.queue.QueueTable;
import io.ratiskv.server.queue.QueueView;
import io.ratiskv.server.work.EntryWork;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Authorizes the running command: checks its user's permissions, and which leases and sessions that user may use. */
final class AccessCommands implements StateFacts {
    private final AccessTable access;
    private final LeaseTable leases;
    private final QueueTable queues;
    private final ByteCounters byteCounters;
    private final IntSupplier storeFormat;
    private long user;
    private @Nullable AccessResponse affected;

    AccessCommands(Tables tables, IntSupplier storeFormat) {
        this.storeFormat = storeFormat;
        this.access = tables.access();
        this.leases = tables.leases();
        this.queues = tables.queues();
        this.byteCounters = tables.byteCounters();
    }

    /** This command runs from now on. */
    void begin(Command command) {
        user = command.getUser();
        affected = null;
    }

    /** Why the running command may not do all that it could do, if so: {@code PERMISSION_DENIED}. */
    @Nullable
    Error refusal(Command command) {
        Permissions now = access.permissions();
        boolean plainlyAllowed = now.allowAll(user) ? !command.hasAccess() : now.grantPut(user, command);
        boolean allowed =
                plainlyAllowed || (command.hasAccess() && recordsOwners() && now.replacesOwnPassword(command));
        return allowed ? null : now.refusal(user, CommandNeeds.of(command, this));
    }

    /** Whose the running command is; see {@link Permissions#idOf}. */
    long user() {
        return user;
    }

    /** Whether the running command is an administrator's, by a role. */
    boolean administers() {
        return access.permissions().administers(user);
    }

    /** Whether the rules of {@link LogFormat#OWNED_GRANTS} apply to the running command. */
    boolean recordsOwners() {
        return storeFormat.getAsInt() >= LogFormat.OWNED_GRANTS;
    }

    /**
     * The owner to record for a binding or protection that the running command makes: {@link Permissions#MEMBER} for
     * every administrator, and {@link Permissions#NOBODY} if the user is unknown or the log format has no owners.
     */
    long owner() {
        if (!recordsOwners()) {
            return Permissions.NOBODY;
        }
        return administers() ? Permissions.MEMBER : user;
    }

    /** Whether this was a user, who was removed. */
    boolean isGone(long owner) {
        return access.permissions().isGone(owner);
    }

    /** Whether the running command may use what belongs to this user. */
    boolean mayUse(long owner) {
        Permissions now = access.permissions();
        return now.allowAll(user) || now.mayUse(user, owner);
    }

    /** Whether the running command may use this lease. If not, the lease is treated as not found. */
    boolean mayUseLease(long lease) {
        return access.permissions().allowAll(user) || mayUse(leases.ownerOf(lease));
    }

    /** Assigns an existing lease to the running command's user if it has no owner. */
    void adoptLease(long lease, RollingHash hash) {
        if (user != Permissions.NOBODY && leases.ownerOf(lease) == Permissions.NOBODY) {
            leases.give(lease, user);
            hash.add(user);
        }
    }

    AccessResponse change(Command command, RollingHash hash, long nowMillis) {
        Permissions before = access.permissions();
        long revision = access.change(command.getAccess(), command.getLoginSecret(), hash::add);
        byteCounters.accessChanged(access.permissions().quotas());
        if (!command.getAccess().hasSetPassword()) {
            BindingAccess bindings = new BindingAccess(queues, before, access.permissions(), hash);
            affected = keepsBindings() ? bindings.keep() : bindings.deleteForbidden();
        }
        endForbiddenConsumers(nowMillis);
        return AccessResponse.newBuilder().setAccessRevision(revision).build();
    }

    /** Issues or renews tokens. The password is checked here, so a token cannot outlive a concurrent change of it. */
    AccessResponse changeTokens(AccessRequest request, RollingHash hash, long nowMillis) {
        Permissions now = access.permissions();
        AccessResponse.Builder response = AccessResponse.newBuilder();
        if (request.hasIssueToken()) {
            NewToken token = request.getIssueToken();
            Error refusal = TokenTable.refusal(now, token);
            if (refusal != null) {
                throw new Rejection(refusal);
            }
            access.tokens().issue(token, now, nowMillis, hash::add);
            response.setRetainedPassword(TokenTable.isForRetainedPassword(now, token));
        }
        request.getRenewTokens()
                .getDigestsList()
                .forEach(digest -> access.tokens().renew(digest, nowMillis, hash::add));
        return response.setAccessRevision(now.revision()).build();
    }

    /**
     * The bindings that the running command has affected, if any. They are added to its response after that was stored
     * and hashed, because the responses of older log formats must not change.
     */
    @Nullable
    AccessResponse affectedBindings() {
        return affected == null || affected.getBindingsCount() == 0 ? null : affected;
    }

    private boolean keepsBindings() {
        return storeFormat.getAsInt() >= LogFormat.LASTING_BINDINGS;
    }

    /**
     * Ends consumers whose user may no longer receive from the queue, so that others get their messages immediately.
     */
    private void endForbiddenConsumers(long nowMillis) {
        Permissions now = access.permissions();
        if (!now.areRequired()) {
            return;
        }
        QueueView view = queues.view();
        queues.work().charge((long) EntryWork.ROW_READ * view.consumerCount());
        for (long consumer : view.consumers()) {
            long owner = leases.ownerOf(view.leaseOfConsumer(consumer));
            String queue = view.queueOfConsumer(consumer);
            if (owner != Permissions.NOBODY && queue != null && !mayRead(owner, queue)) {
                queues.close(consumer, nowMillis);
            }
        }
    }

    /** The dead-letter queue of a withheld queue is withheld too, and may already have consumers. */
    void queueDefined(String queue, long nowMillis) {
        if (!withheldTopics(queue).isEmpty()) {
            endForbiddenConsumers(nowMillis);
        }
    }

    private boolean mayRead(long reader, String queue) {
        Permissions now = access.permissions();
        return now.allow(reader, Verb.RECEIVE, queue)
                && withheldTopics(queue).stream().allMatch(topic -> now.allow(reader, Verb.RECEIVE, topic));
    }

    @Override
    public List<String> withheldTopics(String queue) {
        return queues.view().withheldTopics(queue);
    }

    @Override
    public Optional<String> ownDeadLetterQueue(String queue) {
        return queues.ownDeadLetterQueue(queue);
    }

    @Override
    public boolean topicManagersUnbind() {
        return keepsBindings();
    }

    @Override
    public @Nullable String queueOfDelivery(long token) {
        return queues.view().queueOfDelivery(token);
    }

    @Override
    public @Nullable String queueOfConsumer(long consumer) {
        return queues.view().queueOfConsumer(consumer);
    }

    @Override
    public List<byte[]> keysOfLease(long lease) {
        return leases.exists(lease) ? leases.keysOf(lease) : List.of();
    }
}
