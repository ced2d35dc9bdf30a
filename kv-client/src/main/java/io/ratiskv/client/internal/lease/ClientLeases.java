package io.ratiskv.client.internal.lease;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.GrantResult;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Lease;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.Leases;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.RevokeResult;
import io.ratiskv.client.SessionLostException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.CallbackKind;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.LeaseRef;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.cluster.Scheduler;
import io.ratiskv.client.internal.codec.KeyRpcs;
import io.ratiskv.client.internal.codec.LeaseRpcs;
import io.ratiskv.client.internal.local.RecipeSupport;
import io.ratiskv.client.internal.support.ClientLog;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Implements {@link Leases} with blocking calls, and owns the client's {@link LeaseKeeper}. */
public final class ClientLeases implements Leases, RecipeSupport.Provider {
    // Revoking leases on close is best effort, because they would expire anyway.
    private static final Duration CLOSE_MAX = Duration.ofSeconds(1);

    /** How long a caller waits for a revocation. It is short, because a caller that unlocks has finished its work. */
    private static final Duration REVOKE_WAIT_MAX = Duration.ofSeconds(2);

    /** How long after the client's deadline a revocation may occupy the session's window. */
    private static final Duration REVOKE_EXTRA_MAX = Duration.ofMinutes(1);

    /** How often closing checks whether a lease is still in use. It polls because the end of a thread has no signal. */
    private static final Duration USE_CHECK = Duration.ofMillis(10);

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final CallOptions options;
    private final LeaseKeeper keeper;
    private final SpareLeases spares;

    public ClientLeases(Cluster cluster, CallOptions options) {
        this.scheduler = cluster.scheduler();
        this.cluster = cluster;
        this.options = options;
        this.keeper = new LeaseKeeper(new OfCluster(), scheduler::elapsedNanos, scheduler.random());
        this.spares = new SpareLeases(this, cluster);
        // Even a restored lease may have lost keys, such as that of a lock.
        cluster.onHistoryChange(keeper::loseAll);
    }

    @Override
    public RecipeSupport recipeSupport() {
        return spares;
    }

    @Override
    public Lease grant(Duration ttl) {
        return granted(LeaseRpcs.grant(ttl), ttl);
    }

    @Override
    public Lease grant(Duration ttl, long id) {
        return granted(LeaseRpcs.grant(ttl, id), ttl);
    }

    /** Requests a lease for the application. If spare leases may have used up a limit, they give way. */
    public Call<GrantResult> request(Rpc.Write<GrantResult, GrantResult> grant, CallOptions how) {
        Call<GrantResult> first = cluster.call(grant, how);
        if (!spares.mayExist()) {
            return first;
        }
        Call<GrantResult> result = new Call<>();
        result.onGiveUp(first::giveUp);
        first.handle((granted, failure) -> {
            if (!(failure instanceof LimitReachedException)) {
                return result.end(granted, failure);
            }
            // The session sends the revocations first.
            spares.giveWay();
            Call<GrantResult> second = cluster.call(grant.unlimited(), how);
            result.onGiveUp(second::giveUp);
            return second.handle(result::end);
        });
        return result;
    }

    private Lease granted(Rpc.Write<GrantResult, GrantResult> grant, Duration ttl) {
        long sentNanos = keeper.nanoTime();
        GrantResult granted = BlockingCalls.awaitOrElse(request(grant, options), this::giveBack);
        try {
            if (keeper.nanoTime() - sentNanos > ttl.toNanos() / 3) {
                // The grant was slow, for example because of an election or a new session. Renew it, so that the caller
                // gets most of the time to live.
                long askedNanos = keeper.nanoTime();
                List<Duration> kept = call(LeaseRpcs.keepAlive(List.of(LeaseRef.of(granted))));
                sentNanos = kept.get(0).isZero() ? sentNanos : askedNanos;
            }
        } catch (KvException interruptedOrSilent) {
            giveBack(granted);
            throw interruptedOrSilent;
        }
        return keep(granted, sentNanos);
    }

    private KeptLease keep(GrantResult granted, long sentNanos) {
        try {
            return keeper.keep(LeaseRef.of(granted), granted.ttl(), sentNanos);
        } catch (ClientClosedException closed) {
            giveBack(granted);
            throw closed;
        }
    }

    /** Revokes a lease that no caller received, so that it does not block others until it expires. */
    private void giveBack(GrantResult unwanted) {
        release(LeaseRef.of(unwanted), unwanted.ttl(), options.deadline());
    }

    /**
     * Revokes a lease, and keeps retrying while it would block others. This also works while the client closes.
     *
     * @param timeout applies instead if a late revocation could end another lease with this id
     */
    private Call<RevokeResult> release(LeaseRef lease, Duration ttl, Duration timeout) {
        // Leases do not age during an election, which the client's deadline is meant to outlast.
        Duration useful = options.deadline().plus(ttl.compareTo(REVOKE_EXTRA_MAX) < 0 ? ttl : REVOKE_EXTRA_MAX);
        Duration deadline = LeaseKeeper.isUnambiguous(lease) ? useful : timeout;
        return keeper.releasing(cluster.call(LeaseRpcs.giveBack(lease), options.withDeadline(deadline)));
    }

    /** Like {@link Lease#close}, without blocking. */
    public void giveBackLater(KeptLease lease) {
        boolean revocable = lease.isRevocable();
        lease.abandon();
        if (revocable) {
            release(lease.ref(), lease.ttl(), options.deadline());
        }
    }

    /** Like {@link #grant}, without blocking. */
    public CompletableFuture<KeptLease> grantLater(Duration ttl, CallOptions how) {
        long sentNanos = keeper.nanoTime();
        return request(LeaseRpcs.grant(ttl), how).thenApply(granted -> keep(granted, sentNanos));
    }

    CompletableFuture<KeptLease> grantSpare(Duration ttl) {
        long sentNanos = keeper.nanoTime();
        Call<GrantResult> grant = cluster.call(LeaseRpcs.grant(ttl).optional(), options);
        return keeper.releasing(grant.thenApply(granted -> keep(granted, sentNanos)));
    }

    /** If this fails, the lease expires. */
    void revokeSpare(KeptLease spare) {
        spare.abandon();
        keeper.releasing(cluster.call(LeaseRpcs.giveBack(spare.ref()).optional(), options));
    }

    @Override
    public long grantOnce(Duration ttl) {
        return BlockingCalls.await(request(LeaseRpcs.grant(ttl), options)).id();
    }

    @Override
    public long grantOnce(Duration ttl, long id) {
        return BlockingCalls.await(request(LeaseRpcs.grant(ttl, id), options)).id();
    }

    @Override
    public long grantDetached(Duration ttl, long id) {
        return BlockingCalls.await(request(LeaseRpcs.grantDetached(ttl, id), options))
                .id();
    }

    @Override
    public Duration keepAlive(long id) {
        return found(id, call(LeaseRpcs.keepAlive(id)));
    }

    public static Duration found(long id, List<Duration> ttls) {
        Duration ttl = ttls.get(0);
        if (ttl.isZero()) {
            throw new LeaseNotFoundException("there is no lease " + id, null)
                    .initDetail(ErrorDetail.of(ErrorDetail.Kind.MISSING_LEASE, Long.toString(id)));
        }
        return ttl;
    }

    @Override
    public long revoke(long id) {
        return call(LeaseRpcs.revoke(id)).deleted();
    }

    @Override
    public LeaseInfo timeToLive(long id, boolean withKeys) {
        return call(LeaseRpcs.timeToLive(id, withKeys));
    }

    @Override
    public List<LeaseInfo> list() {
        return BlockingCalls.await(cluster.leases(options));
    }

    private <T> T call(Rpc<T> rpc) {
        return BlockingCalls.await(cluster.call(rpc, options));
    }

    /**
     * Closes all leases of the client, revokes each as soon as no work relies on it, and finishes the releases that have
     * begun. Leases that remain after the timeout expire.
     *
     * @param drained false if writes may still be in flight; not even a holder that unlocks may then revoke its lease
     */
    public void close(boolean drained, Duration timeout) {
        long endNanos = scheduler.nanoTime() + timeout.toNanos();
        boolean hadSpares = spares.mayExist();
        spares.giveWay();
        List<KeptLease> all = keeper.close();
        boolean revokes = drained && !timeout.isZero();
        List<KeptLease> left =
                revokes ? all.stream().filter(KeptLease::isRevocable).toList() : List.of();
        all.forEach(revokes ? KeptLease::announceClose : KeptLease::abandon);
        // If a task closes the client, it has just interrupted itself.
        boolean interrupted = Thread.interrupted();
        try {
            revokeWhenUnused(left, endNanos);
            long limitNanos = scheduler.nanoTime() + Math.min(CLOSE_MAX.toNanos(), endNanos - scheduler.nanoTime());
            finishReleases(limitNanos);
            if (hadSpares && limitNanos - scheduler.nanoTime() > 0) {
                // Otherwise the next run with this identity would find each revocation among its unresolved writes.
                scheduler.await(cluster.call(KeyRpcs.confirmation(), options), limitNanos - scheduler.nanoTime());
            }
        } catch (InterruptedException e) {
            interrupted = true;
        } finally {
            all.forEach(KeptLease::abandon);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void revokeWhenUnused(List<KeptLease> leases, long endNanos) throws InterruptedException {
        List<KeptLease> left = leases;
        while (true) {
            List<KeptLease> used = new ArrayList<>();
            boolean ending = false;
            for (KeptLease lease : left) {
                Lease.Use use = lease.use();
                ending |= use == Lease.Use.ENDING;
                if (use == Lease.Use.NONE) {
                    // Even if its holder has just closed it, because an interrupted holder does not wait for that.
                    lease.abandon();
                    keeper.releasing(cluster.call(LeaseRpcs.giveBack(lease.ref()), options.withDeadline(CLOSE_MAX)));
                } else {
                    used.add(lease);
                }
            }
            left = used;
            if (!ending || endNanos - scheduler.nanoTime() <= 0) {
                break;
            }
            scheduler.await(new CompletableFuture<>(), USE_CHECK.toNanos());
        }
        if (!left.isEmpty()) {
            ClientLog.LOG.log(
                    Level.WARNING,
                    "the client was closed while locks, leaderships or permits were held (leases: " + left.size()
                            + "); others acquire them only after their time to live. Release them before closing");
        }
    }

    /** A lease whose revocation fails or is late is gone already, or expires after its time to live. */
    private void finishReleases(long endNanos) throws InterruptedException {
        Optional<CompletableFuture<?>> next = keeper.unfinishedRelease();
        while (next.isPresent() && scheduler.await(next.get(), endNanos - scheduler.nanoTime())) {
            next = keeper.unfinishedRelease();
        }
    }

    private final class OfCluster implements LeaseKeeper.World {
        @Override
        public CompletableFuture<List<Duration>> keepAlive(List<LeaseRef> leases, Duration deadline, Duration grace) {
            return cluster.call(LeaseRpcs.keepAlive(leases).withGrace(grace), options.withDeadline(deadline));
        }

        @Override
        public CompletableFuture<List<LeaseInfo>> list(List<Long> ids) {
            return cluster.call(LeaseRpcs.list(ids), options);
        }

        @Override
        public void revoke(KeptLease lease) {
            try {
                Duration timeout =
                        options.deadline().compareTo(REVOKE_WAIT_MAX) < 0 ? options.deadline() : REVOKE_WAIT_MAX;
                Call<RevokeResult> revoked = release(lease.ref(), lease.ttl(), timeout);
                if (scheduler.await(revoked, timeout.toNanos())) {
                    BlockingCalls.await(revoked);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (LeaseNotFoundException
                    | UnavailableException
                    | OutcomeUnknownException
                    | SessionLostException
                    | ClientClosedException late) {
                // The lease is already gone or will expire, as Lease.close documents.
                return;
            }
        }

        @Override
        public void after(long nanos, Runnable task) {
            cluster.after(nanos, task);
        }

        @Override
        public Executor listeners() {
            return cluster.callbacks(CallbackKind.LEASE);
        }
    }
}
