package io.ratiskv.server.quota;

import io.ratiskv.protocol.AddRequest;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.Quota;
import io.ratiskv.protocol.QuotaErrors;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.access.ActiveQuota;
import io.ratiskv.server.access.Quotas;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandLimits;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Enforces quotas of bytes and messages on the leader. An admitted command reserves the most that it can add until its
 * entry has been applied, so concurrent writes cannot exceed a quota together. The store is not read: a put counts with
 * its full size even if it replaces a value.
 *
 * <p>Thread: {@link #admit} in log order; everything else from any thread.
 */
public final class StorageAdmission {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /** The least overdraft; see {@link #overdraft}. */
    private static final long OVERDRAFT_BYTES_MIN = 4 * 1024 * 1024;

    private final QuotaFacts facts;
    private final PerQuota<Account> accounts = new PerQuota<>(Account::new);

    private static final class Account {
        private long reserved;
        private long refused;
    }

    private record Reservation(Account account, long amount) {}

    public StorageAdmission(QuotaFacts facts) {
        this.facts = facts;
    }

    /** Reserves what the command can add in each quota of its user, or refuses it. */
    public Admission admit(Command command) {
        Quotas quotas = facts.quotas();
        List<ActiveQuota> own = quotas.of(command.getUser());
        Admission decision = own.isEmpty() ? Admission.Granted.FREE : reserve(command, own, quotas);
        // The first attempt of a write may have filled the quota. Its retry adds nothing and must get the first
        // response.
        return decision instanceof Admission.Refused && facts.isApplied(command.getWriteId())
                ? Admission.Granted.FREE
                : decision;
    }

    private synchronized Admission reserve(Command command, List<ActiveQuota> own, Quotas quotas) {
        List<Reservation> reservations = new ArrayList<>();
        ToIntFunction<SendRequest> copies = facts.copyCounter();
        for (ActiveQuota quota : own) {
            long growth = quota.resource() == Quota.Resource.RATE ? 0 : growth(command, quota, copies);
            if (growth > 0) {
                Account account = accounts.of(quota, quotas);
                long used = facts.used(quota) + account.reserved;
                if (growth - overdraft(command, quota) > quota.limit() - used) {
                    account.refused++;
                    return new Admission.Refused(refusal(quota, used, growth));
                }
                reservations.add(new Reservation(account, growth));
            }
        }
        reservations.forEach(one -> one.account().reserved += one.amount());
        return new Admission.Granted(() -> release(reservations));
    }

    /**
     * How far a command may exceed a quota of bytes. A commit that settles a message usually frees that message, or
     * replaces values that count in full here. Refusing it would stop the consumers and sagas that make room.
     */
    private static long overdraft(Command command, ActiveQuota quota) {
        boolean settles = settles(command.getTxn().getSuccessList())
                || settles(command.getCommit().getWritesList());
        return settles && quota.resource() == Quota.Resource.BYTES
                ? Math.max(quota.limit() / 10, OVERDRAFT_BYTES_MIN)
                : 0;
    }

    private static boolean settles(List<Operation> operations) {
        return operations.stream().anyMatch(Operation::hasSettle);
    }

    private synchronized void release(List<Reservation> reservations) {
        reservations.forEach(one -> one.account().reserved -= one.amount());
    }

    /** Writes that did not fit this quota while this member was the leader. */
    public synchronized long refused(ActiveQuota quota) {
        Account account = accounts.find(quota);
        return account == null ? 0 : account.refused;
    }

    private long growth(Command command, ActiveQuota quota, ToIntFunction<SendRequest> copies) {
        if (command.hasPut()) {
            return growth(command.getPut(), quota);
        }
        return growth(command.getTxn(), quota, copies)
                + growth(command.getCommit().getWritesList(), quota, copies);
    }

    private long growth(TxnRequest txn, ActiveQuota quota, ToIntFunction<SendRequest> copies) {
        return Math.max(growth(txn.getSuccessList(), quota, copies), growth(txn.getFailureList(), quota, copies));
    }

    /**
     * An acknowledged message makes room for what is committed with it, or its consumer could never free any.
     */
    private long growth(List<Operation> operations, ActiveQuota quota, ToIntFunction<SendRequest> copies) {
        boolean inBytes = quota.resource() == Quota.Resource.BYTES;
        long sum = 0;
        for (Operation operation : operations) {
            sum += switch (operation.getOperationCase()) {
                case PUT -> growth(operation.getPut(), quota);
                case ADD -> growth(operation.getAdd(), quota);
                case SEND ->
                    copies.applyAsInt(operation.getSend())
                            * (inBytes ? operation.getSend().getSerializedSize() : 1L);
                case SETTLE -> -freed(operation.getSettle(), quota);
                case TXN -> growth(operation.getTxn(), quota, copies);
                case DELETE_RANGE, RANGE, OPERATION_NOT_SET -> 0;
            };
        }
        return sum;
    }

    private long freed(SettleRequest settlement, ActiveQuota quota) {
        if (settlement.getKind() != SettleRequest.Kind.DONE) {
            return 0;
        }
        return quota.resource() == Quota.Resource.BYTES ? facts.bytesOf(settlement.getToken(), quota) : 1;
    }

    private static long growth(PutRequest put, ActiveQuota quota) {
        return !put.getIgnoreValue() && quota.keys().contains(put.getKey().toByteArray())
                ? put.getKey().size() + (long) put.getValue().size()
                : 0;
    }

    private static long growth(AddRequest add, ActiveQuota quota) {
        return quota.keys().contains(add.getKey().toByteArray())
                ? add.getKey().size() + (long) CommandLimits.SUM_BYTES_MAX
                : 0;
    }

    private static Refusal refusal(ActiveQuota quota, long used, long growth) {
        boolean inBytes = quota.resource() == Quota.Resource.BYTES;
        return Refusal.of(
                        ErrorCode.OUT_OF_SPACE,
                        quota.holder() + " uses " + used + " of its quota of " + quota.limit()
                                + (inBytes ? " bytes" : " messages") + ", and this write may add " + growth + ": "
                                + (inBytes ? "delete keys or messages" : "consume or purge messages")
                                + ", or have an administrator raise the quota")
                .field(inBytes ? QuotaErrors.BYTES : QuotaErrors.MESSAGES)
                .limit(quota.limit(), used)
                .retryAfter(RETRY_AFTER);
    }
}
