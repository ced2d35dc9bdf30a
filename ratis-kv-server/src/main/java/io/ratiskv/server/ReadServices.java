package io.ratiskv.server;

import io.ratiskv.protocol.CredentialIdentity;
import io.ratiskv.server.config.ReadConfig;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.deliver.DeliveryService;
import io.ratiskv.server.live.AppliedRelay;
import io.ratiskv.server.live.LiveAccess;
import io.ratiskv.server.live.LiveHistory;
import io.ratiskv.server.live.LiveStateReader;
import io.ratiskv.server.peer.MemberConnections;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.read.FairReads;
import io.ratiskv.server.read.KeyReads;
import io.ratiskv.server.read.ReadBarrier;
import io.ratiskv.server.read.ReadLimits;
import io.ratiskv.server.read.ReadOwner;
import io.ratiskv.server.read.ReadPool;
import io.ratiskv.server.read.ReadService;
import io.ratiskv.server.read.StateReader;
import io.ratiskv.server.runtime.AlarmClock;
import io.ratiskv.server.watch.WatchLimits;
import io.ratiskv.server.watch.WatchService;
import java.util.List;
import java.util.function.IntSupplier;

/** Holds the services that serve the applied state: reads, watches and deliveries to consumers. */
record ReadServices(
        FairReads pool,
        FairReads statuses,
        IntSupplier queued,
        ReadBarrier barrier,
        ReadService reads,
        WatchService watches,
        DeliveryService deliveries,
        LiveAccess access) {
    /** Enough for 30,000 reads per second from a disk that takes 1 ms for each. */
    private static final int COLD_THREADS = 32;

    /** Terminates all watches and all waiting queue consumers. */
    void endAll(Refusal why) {
        if (watches.watches() > 0) {
            watches.endAll(why);
        }
        deliveries.endAll(why);
    }

    private static LiveAccess access(CoreServices on) {
        Security security = on.preGroup().security();
        return new LiveAccess(
                on.member().state(),
                security != null && !security.tls().acceptsPlaintext(),
                fingerprint -> security != null && security.tls().isOwn(fingerprint),
                () -> security == null
                        ? List.of(on.preGroup().join().self().name())
                        : withoutTls(
                                on.member().leadership().voters(), on.preGroup().peers()),
                (chain, gateway) -> security == null
                        ? CredentialIdentity.newBuilder().setRefused(true).build()
                        : security.tls().identify(chain, gateway));
    }

    private static List<String> withoutTls(Voters voters, MemberConnections peers) {
        return voters.current().stream()
                .filter(peer -> !peer.memberId().equals(voters.self()))
                .filter(peer -> !peers.secure(peer).orElse(false))
                .map(peer -> MemberId.parse(peer.memberId()).name())
                .toList();
    }

    /** @param applied receives applied entries, and forwards them to these services from now on */
    static ReadServices open(CoreServices on, AppliedRelay applied) {
        ReadLimits limits = ReadLimits.of(on.config().settings(), on.config().memory());
        FairReads pool = pool(on, limits.threads(), limits);
        boolean keysApart = on.config().settings().isDefault(ReadConfig.THREADS);
        FairReads warm = keysApart ? pool(on, limits.threads(), limits) : pool;
        FairReads cold = keysApart ? pool(on, COLD_THREADS, limits) : pool;
        int prefetchesMax = Math.min(limits.queueMax() / 2, (keysApart ? COLD_THREADS : limits.threads()) - 1);
        IntSupplier queued = () -> pool.queued() + (keysApart ? warm.queued() + cold.queued() : 0);
        AlarmClock roundsDue = on.alarm(System::nanoTime);
        ReadBarrier barrier = new ReadBarrier(
                on.member().leadership(),
                on.preGroup().peers(),
                limits.roundTimeout(),
                System::nanoTime,
                on.observers().reads(),
                roundsDue);
        barrier.alsoAwait(on.outages()::countedIndex);
        roundsDue.runs("time out a read confirmation round", barrier::tick);
        LiveState state = on.member().state();
        AlarmClock readsDue = on.alarm(on.parts().readClock());
        StateReader reader = on.parts()
                .state(new LiveStateReader(state, on.faults(), on.preGroup().logTime()));
        ReadService reads = new ReadService(
                on.parts().readIndex(on.member(), barrier),
                reader,
                on.log()::status,
                pool,
                new KeyReads(warm, cold, prefetchesMax),
                limits,
                on.parts().readClock(),
                readsDue);
        readsDue.runs("time out reads", reads::tick);
        AlarmClock watchesDue = on.alarm(System::nanoTime);
        WatchService watches = new WatchService(
                WatchLimits.of(on.config().settings()),
                on.parts().watch(),
                reads::whenFresh,
                new LiveHistory(state, on.faults()),
                on.executor("watch"),
                (link, task) -> pool.execute(new ReadOwner(link, WatchService.class, false), task),
                System::nanoTime,
                watchesDue);
        watchesDue.runs("maintain watches", watches::tick);
        AlarmClock deliveriesDue = on.alarm(System::nanoTime);
        // Consumers must not wait behind the pages of other clients' scans.
        FairReads deliveryPool = pool(on, limits.threads(), limits);
        DeliveryService deliveries = new DeliveryService(
                reader.queues(),
                (deadline, ready, refused) -> reads.whenFresh(0, deadline, ready, refused),
                deliveryPool,
                System::nanoTime,
                deliveriesDue);
        deliveriesDue.runs("time out waiting consumers", deliveries::tick);
        applied.relayTo(on.parts().applied(reads::applied));
        applied.events.relayTo(watches);
        applied.events.relayTo(deliveries);
        return new ReadServices(pool, pool(on, 1, limits), queued, barrier, reads, watches, deliveries, access(on));
    }

    private static FairReads pool(CoreServices on, int threads, ReadLimits limits) {
        ReadPool pool = new ReadPool(threads);
        on.stops().push(pool::close);
        return new FairReads(pool, limits.queueMax(), System::nanoTime);
    }
}
