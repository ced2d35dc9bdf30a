package io.ratiskv.server.apply;

import io.ratiskv.protocol.AccessResponse;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.QueueResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.WriteId;
import io.ratiskv.server.access.AccessRefusedException;
import io.ratiskv.server.access.TokenTable;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandLimits;
import io.ratiskv.server.command.CommandValidator;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.lease.DeniedException;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.lease.ProtectedRange;
import io.ratiskv.server.mvcc.CompactedException;
import io.ratiskv.server.mvcc.FutureRevisionException;
import io.ratiskv.server.mvcc.KeyChange;
import io.ratiskv.server.mvcc.RangeTooLargeException;
import io.ratiskv.server.mvcc.WriteTxn;
import io.ratiskv.server.queue.QueueRefusedException;
import io.ratiskv.server.work.EntryWork;
import io.ratiskv.server.work.TooMuchWorkException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies one command: checks in the session table whether it is new, executes it or rolls it back, and stores the
 * response. Its changes to keys are committed only if the fencing and lease checks pass.
 */
final class CommandApplier {
    private final CommandValidator validator = new CommandValidator(CommandLimits.PROTOCOL);
    private final SessionTable sessions;
    private final LeaseTable leaseTable;
    private final LeaseCommands leases;
    private final ExpiringKeys expiringKeys;
    private final FenceCommands fences;
    private final QueueCommands queues;
    private final AccessCommands access;
    private final ReserveCheck reserve;
    private final IdempotencyKeys idempotencyKeys;
    private final IntSupplier storeFormat;
    private final EntryWork work;
    private final ByteCounters byteCounters;
    private long rejected;

    /** @param storeFormat includes the entry being applied, so that old entries keep their original effects */
    CommandApplier(Tables tables, IntSupplier storeFormat) {
        this.storeFormat = storeFormat;
        this.work = tables.work();
        this.byteCounters = tables.byteCounters();
        this.sessions = tables.sessions();
        this.leaseTable = tables.leases();
        this.expiringKeys = tables.expiringKeys();
        this.idempotencyKeys = tables.idempotencyKeys();
        this.reserve = new ReserveCheck(tables, storeFormat);
        this.access = new AccessCommands(tables, storeFormat);
        this.queues = new QueueCommands(tables, this::leaseExists, storeFormat, access::user);
        this.leases = new LeaseCommands(tables, access, storeFormat, queues::leaseEnded);
        this.fences = new FenceCommands(tables, access);
    }

    /** Advances log time: ends sessions and leases that are due. Called before the first command of each entry. */
    void expire(WriteTxn txn, EntryEvents events, long nowMillis) {
        sessions.expire(nowMillis).forEach(events.hash()::add);
        idempotencyKeys.expire(nowMillis);
        queues.beginEntry(nowMillis);
        leases.expire(nowMillis, txn, events);
        queues.expire();
        queues.handOut(events.hash());
    }

    /** Whether there is such a lease, for whose command it is. */
    private boolean leaseExists(long lease) {
        return leaseTable.exists(lease) && access.mayUseLease(lease);
    }

    /** Returns the serialized response. The command's effects and its response are added to the hash. */
    byte[] apply(Command command, WriteTxn txn, EntryEvents events, long nowMillis) {
        queues.begin(nowMillis);
        access.begin(command);
        work.beginShare();
        byte[] answer = answer(command, txn, events, nowMillis);
        work.charge(answer.length);
        events.hash().add(answer);
        queues.handOut(events.hash());
        AccessResponse affected = access.affectedBindings();
        if (affected == null) {
            return answer;
        }
        // A parser merges the two occurrences of the field.
        byte[] more = ResponseBytes.of(Response.ACCESS_FIELD_NUMBER, affected);
        return ByteBuffer.allocate(answer.length + more.length)
                .put(answer)
                .put(more)
                .array();
    }

    private byte[] answer(Command command, WriteTxn txn, EntryEvents events, long nowMillis) {
        Optional<Error> problem = validator.check(command);
        if (problem.isPresent()) {
            // Not stored in the session either: the same bytes would be refused again for the same reason.
            rejected++;
            return error(problem.get());
        }
        if (command.hasOpenSession() || command.hasCloseSession()) {
            Error refusal = access.refusal(command);
            if (refusal != null) {
                rejected++;
                return error(refusal);
            }
        }
        if (command.hasOpenSession()) {
            return sessions.open(command.getOpenSession(), access, nowMillis).toByteArray();
        }
        if (command.hasCloseSession()) {
            return sessions.close(command.getCloseSession(), access).toByteArray();
        }
        if (!command.hasWriteId()) {
            return execute(command, txn, events, nowMillis);
        }
        WriteId write = command.getWriteId();
        byte[] known = sessions.answerFor(write, access, nowMillis);
        if (known != null) {
            return known;
        }
        byte[] answer = execute(command, txn, events, nowMillis);
        sessions.keep(write, answer);
        return answer;
    }

    private byte[] execute(Command command, WriteTxn txn, EntryEvents events, long nowMillis) {
        // Before the permissions, as for a retry within a session: a refusal would deny what has happened.
        IdempotencyKeys.Use use = idempotencyKeys.useBy(command, nowMillis);
        byte[] stored = use == null ? null : use.storedAnswer();
        if (stored != null) {
            return stored;
        }
        txn.beginCommand();
        Error refusal = access.refusal(command);
        if (refusal != null) {
            return undone(txn, refusal);
        }
        try {
            reserve.check(command);
            if (use == null || command.hasTxn()) {
                return run(command, use, txn, events, nowMillis);
            }
            // Only changes of keys can be rolled back, so nothing may refuse the others once they have run.
            use.requireRoom(IdempotencyKeys.ANSWER_BYTES_MAX);
            byte[] answer = run(command, null, txn, events, nowMillis);
            use.store(answer);
            return answer;
        } catch (Rejection e) {
            return undone(txn, e.error());
        } catch (DeniedException e) {
            return undone(txn, Rejections.of(e));
        } catch (AccessRefusedException e) {
            return undone(txn, Rejections.of(e));
        } catch (QueueRefusedException e) {
            return undone(txn, Rejections.of(e));
        } catch (CompactedException e) {
            return undone(txn, Rejections.of(e));
        } catch (FutureRevisionException e) {
            return undone(txn, Rejections.of(e));
        } catch (RangeTooLargeException e) {
            return undone(txn, Rejections.of(e));
        } catch (TooMuchWorkException e) {
            return undone(txn, Rejections.tooMuchWork());
        }
    }

    private byte[] run(
            Command command, IdempotencyKeys.@Nullable Use use, WriteTxn txn, EntryEvents events, long nowMillis) {
        return switch (command.getBodyCase()) {
            case LEASE_GRANT ->
                ResponseBytes.of(
                        Response.LEASE_GRANT_FIELD_NUMBER,
                        leases.grant(
                                command.getLeaseGrant(),
                                command.getWriteId().getSessionId(),
                                events.hash(),
                                nowMillis));
            case LEASE_KEEP_ALIVE ->
                ResponseBytes.of(
                        Response.LEASE_KEEP_ALIVE_FIELD_NUMBER,
                        leases.keepAlive(command.getLeaseKeepAlive(), events.hash(), nowMillis));
            case LEASE_REVOKE ->
                ResponseBytes.of(
                        Response.LEASE_REVOKE_FIELD_NUMBER, leases.revoke(command.getLeaseRevoke(), txn, events));
            case PROTECT ->
                ResponseBytes.of(Response.PROTECT_FIELD_NUMBER, fences.protect(command.getProtect(), events.hash()));
            case CONSUMER -> ResponseBytes.of(Response.CONSUMER_FIELD_NUMBER, queues.consumer(command.getConsumer()));
            case QUEUE -> {
                QueueResponse response = queues.queue(command.getQueue(), access.owner(), events.hash());
                if (command.getQueue().hasDefine()) {
                    access.queueDefined(command.getQueue().getDefine().getName(), nowMillis);
                }
                yield ResponseBytes.of(Response.QUEUE_FIELD_NUMBER, response);
            }
            case ACCESS -> ResponseBytes.of(Response.ACCESS_FIELD_NUMBER, administer(command, events, nowMillis));
            case DENIED -> throw new Rejection(command.getDenied());
            default -> changeKeys(command, use, txn, events);
        };
    }

    private AccessResponse administer(Command command, EntryEvents events, long nowMillis) {
        if (TokenTable.handles(command.getAccess())) {
            return access.changeTokens(command.getAccess(), events.hash(), nowMillis);
        }
        AccessResponse answer = access.change(command, events.hash(), nowMillis);
        work.charge((long) EntryWork.ROW_READ * sessions.size());
        sessions.endOfUsers(access::isGone, command.getWriteId().getSessionId()).forEach(events.hash()::add);
        // Their leases last until they expire, as guaranteed, but can no longer be renewed.
        return answer;
    }

    private byte[] changeKeys(Command command, IdempotencyKeys.@Nullable Use use, WriteTxn txn, EntryEvents events) {
        fences.requireIssued(command, txn.revision());
        work.beginRefusable();
        byte[] answer = new CommandEvaluator(txn, this::leaseExists, queues, expiringKeys).evaluate(command);
        if (storeFormat.getAsInt() >= LogFormat.COUNTED_OUTAGES) {
            expiringKeys.requireNoneOverdue(txn);
        }
        List<ProtectedRange> seen = List.of();
        if (!fences.isEmpty() || leaseTable.size() > 0) {
            List<KeyChange> changes = txn.changes();
            seen = fences.check(command.getFencesList(), changes);
            leases.requireCapacity(changes);
        }
        if (storeFormat.getAsInt() >= LogFormat.HELD_FENCES) {
            fences.requireHeld(command); // After the protected ranges, whose refusal names a key and the newer token.
        }
        work.charge(byteCounters.workPerChange() * txn.touchedKeys());
        expiringKeys.requireRoom(txn);
        queues.requireSpace();
        if (use != null) {
            // The last check: nothing refuses the command after it.
            use.store(answer);
        }
        work.beginShare();
        txn.commitCommand(change -> {
            events.changed(change);
            leases.follow(change);
        });
        queues.commit(txn.revision());
        if (!seen.isEmpty()) {
            fences.advance(seen, events.hash());
        }
        return answer;
    }

    /** Commands that were refused, since the start. */
    long rejected() {
        return rejected;
    }

    /** The number of leases that have expired since the start. */
    long expiredLeases() {
        return leases.expired();
    }

    /** How late the most recent lease expired, in log time; the maximum if several expired together. */
    long latenessMillis() {
        return leases.latenessMillis();
    }

    private byte[] undone(WriteTxn txn, Error error) {
        rejected++;
        txn.rollbackCommand();
        work.beginShare();
        boolean hasReasons = storeFormat.getAsInt() >= LogFormat.ERROR_REASONS;
        return error(
                hasReasons
                        ? error
                        : error.toBuilder().clearReason().clearSubject().build());
    }

    private static byte[] error(Error error) {
        return ResponseBytes.of(Response.ERROR_FIELD_NUMBER, error);
    }
}
