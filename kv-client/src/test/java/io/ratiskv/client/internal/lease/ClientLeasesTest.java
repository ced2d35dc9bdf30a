package io.ratiskv.client.internal.lease;

import static io.ratiskv.client.fake.UntimedCluster.OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Lease;
import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.ManualClock;
import io.ratiskv.client.fake.UntimedCluster;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Scheduler;
import io.ratiskv.client.internal.codec.KeyRpcs;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Leases that a client renews at a fake member, with a manual clock. */
class ClientLeasesTest {
    private static final Duration TTL = Duration.ofHours(1);
    private static final int IN_FLIGHT_MAX = 2;

    private final FakeStore store = new FakeStore();
    private final FakeMember member = FakeMember.start(store);
    private final Cluster cluster = UntimedCluster.connect(member, IN_FLIGHT_MAX);
    private final ManualClock clock = new ManualClock();
    private final ClientLeases leases = leases();

    @AfterEach
    void close() {
        cluster.close(Duration.ZERO);
        member.close();
    }

    @Test
    void a_lease_is_kept_alive_until_it_is_closed() {
        Lease lease = leases.grant(TTL);
        for (int i = 0; i < 4; i++) {
            awaitRenewal(lease);
        }
        assertThat(lease.state()).isEqualTo(Lease.State.ALIVE);
        assertThat(member.seen(BodyCase.LEASE_KEEP_ALIVE))
                .hasSize(4)
                .allSatisfy(request -> assertThat(request.hasWriteId()).isFalse());
        lease.close();
        assertThat(store.leases().ids()).isEmpty();
        assertThat(lease.state()).isEqualTo(Lease.State.CLOSED);
    }

    @Test
    void a_former_lease_holder_neither_renews_nor_revokes_a_new_lease_with_the_same_id() {
        ClientLeases other = leases();
        Lease mine = leases.grant(TTL, 77);
        other.revoke(77);
        Lease theirs = other.grant(TTL, 77);
        awaitRenewal(theirs);
        await().until(() -> mine.state() == Lease.State.LOST);
        assertThat(mine.remaining()).isZero();
        mine.close();
        assertThat(store.leases().ids()).containsExactly(77L);
        awaitRenewal(theirs);
        assertThat(theirs.state()).isEqualTo(Lease.State.ALIVE);
        theirs.close();
        await().until(() -> store.leases().ids().isEmpty());
    }

    @Test
    void a_lease_that_was_granted_slowly_and_could_not_be_renewed_is_revoked() {
        member.script(request -> switch (request.getBodyCase()) {
            case LEASE_GRANT ->
                (serving, grant, out) -> {
                    clock.advance(TTL.dividedBy(2));
                    Action.SERVE.run(serving, grant, out);
                };
            case LEASE_KEEP_ALIVE -> Action.error(ErrorCode.PERMISSION_DENIED);
            default -> Action.SERVE;
        });
        assertThatThrownBy(() -> leases.grant(TTL)).isInstanceOf(PermissionDeniedException.class);
        await().until(() -> store.leases().ids().isEmpty());
        assertThat(member.seen(BodyCase.LEASE_REVOKE)).isNotEmpty();
    }

    @Test
    void keep_alives_ignore_the_limit_on_calls_in_flight() {
        Lease lease = leases.grant(TTL);
        member.script(request -> request.hasPut() ? Action.LOSE_REQUEST : Action.SERVE);
        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int i = 0; i < IN_FLIGHT_MAX; i++) {
            puts.add(cluster.call(KeyRpcs.put(Put.of("a", "1")), OPTIONS));
        }
        assertThatThrownBy(() -> cluster.call(KeyRpcs.put(Put.of("b", "1")), OPTIONS.waiting(false))
                        .join())
                .hasCauseInstanceOf(OverloadedException.class);
        awaitRenewal(lease);
        assertThat(lease.state()).isEqualTo(Lease.State.ALIVE);
        assertThat(puts).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void a_lease_that_the_store_has_ended_is_lost() {
        Lease lease = leases.grant(TTL);
        List<Lease.State> states = new CopyOnWriteArrayList<>();
        lease.onState(states::add);
        store.leases().end(lease.id());
        advanceToRenewal();
        await().until(() -> states.contains(Lease.State.LOST));
        assertThat(lease.state()).isEqualTo(Lease.State.LOST);
        assertThat(states).containsExactly(Lease.State.ALIVE, Lease.State.LOST);
    }

    private void awaitRenewal(Lease lease) {
        advanceToRenewal();
        // Without a renewal, at most two thirds are left.
        await().until(lease::remaining, left -> left.compareTo(TTL.minusSeconds(1)) > 0);
    }

    /** Advances the clock on the network thread, so that it does not move while a response is handled. */
    private void advanceToRenewal() {
        CompletableFuture<Boolean> advanced = new CompletableFuture<>();
        cluster.after(0, () -> {
            clock.advance(TTL.dividedBy(3));
            advanced.complete(true);
        });
        advanced.join();
    }

    /** Returns leases with a keeper of their own, whose timers are those of the manual clock. */
    private ClientLeases leases() {
        Scheduler manualTime = (Scheduler) Proxy.newProxyInstance(
                Scheduler.class.getClassLoader(),
                new Class<?>[] {Scheduler.class},
                (self, method, args) -> method.getName().equals("elapsedNanos")
                        ? clock.nanoTime()
                        : method.invoke(cluster.scheduler(), args));
        Cluster manualTimers = (Cluster) Proxy.newProxyInstance(
                Cluster.class.getClassLoader(), new Class<?>[] {Cluster.class}, (self, method, args) -> {
                    if (method.getName().equals("after")) {
                        clock.after((Long) args[0], (Runnable) args[1]);
                        return null;
                    }
                    if (method.getName().equals("scheduler")) {
                        return manualTime;
                    }
                    try {
                        return method.invoke(cluster, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        return new ClientLeases(manualTimers, OPTIONS);
    }
}
