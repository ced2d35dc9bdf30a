package io.ratiskv.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.client.memory.MemoryStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Locks and elections beside the keys that etcd's recipe writes, on a store that ignores selectors.
 */
class EtcdWaitersTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration SOON = Duration.ofMillis(30);
    private static final long LEASE = 0x10000004aL;

    private final MemoryStore store = new MemoryStore();
    private final MemoryKv db = store.client("java");
    private final MemoryKv other = store.client("go");
    private final FencedLock lock = FencedLock.of(db, "a", TTL);
    private final LeaderElection election = LeaderElection.of(db, "a", TTL);

    private long put(String key, String value, long lease) {
        if (!store.leases().contains(lease)) {
            other.leases().grantOnce(TTL, lease);
        }
        return other.put(Put.of(key, value).withLease(lease)).revision();
    }

    @ParameterizedTest
    @CsvSource({
        "a/1, 1",
        "a/f, 15",
        "a/c, 12",
        "a/10000004a, 4294967370",
        "a/4294967370, 4294967370",
        "a/7fffffffffffffff, 9223372036854775807",
        "a/9223372036854775807, 9223372036854775807"
    })
    void an_etcd_key_named_after_its_lease_blocks_locks_and_elections_of_that_name(String key, long lease)
            throws Exception {
        long token = put(key, "go", lease);
        ReadWriteLock shared = ReadWriteLock.of(db, "a", TTL);

        for (FencedLock each : List.of(lock, shared.readLock(), shared.writeLock())) {
            assertThat(each.tryLock()).isEmpty();
            assertThat(each.tryLock(SOON)).isEmpty();
        }
        assertThat(election.campaign(Bytes.of("java"), SOON)).isEmpty();
        assertThat(election.leader()).hasValue(new Leader(Bytes.of("go"), token));
    }

    @Test
    void a_waiter_waits_for_all_earlier_keys_and_for_no_later_one() {
        put("a/ff", "", 0xff);
        long second = put("a/fe", "", 0xfe);
        CompletableFuture<Long> third = Elsewhere.run(lock::lockAndGetFence);
        await().until(() -> store.openWatches().equals(List.of("line a/fe")));
        long fourth = put("a/fd", "", 0xfd);

        other.delete("a/fe");
        await().until(() -> store.openWatches().equals(List.of("line a/ff")));
        assertThat(third).isNotDone();
        store.endLease(0xff);

        assertThat(third.join()).isStrictlyBetween(second, fourth);
    }

    @Test
    void a_waiter_that_is_deleted_together_with_the_holder_joins_again() {
        put("a/ff", "", 0xff);
        CompletableFuture<Long> waiting = Elsewhere.run(lock::lockAndGetFence);
        await().until(() -> store.openWatches().equals(List.of("line a/ff")));

        long deleted = other.delete(Delete.prefix("a/")).revision();

        assertThat(waiting.join()).isGreaterThan(deleted);
    }

    @Test
    void a_holder_is_still_awaited_when_a_java_waiter_behind_it_leaves() {
        put("a/ff", "", 0xff);
        put("a/q/00000000000000fe", "", 0xfe);
        CompletableFuture<Long> third = Elsewhere.run(lock::lockAndGetFence);
        await().until(() -> store.openWatches().equals(List.of("line a/q/")));

        store.endLease(0xfe);

        await().until(() -> store.openWatches().equals(List.of("line a/ff")));
        assertThat(third).isNotDone();
        store.endLease(0xff);
        assertThat(third.join()).isPositive();
    }

    @Test
    void unrelated_keys_and_other_lock_names_do_not_block_a_lock_or_an_election() throws Exception {
        other.put("a/10000004b", "no lease");
        put("a/17", "another lease", LEASE);
        put("a/17", "rewritten", LEASE);
        put("a/b/10000004a", "a longer name", LEASE);
        put("a10000004a", "no slash", LEASE);
        FencedLock.of(other, "a/b2", TTL).lockAndGetFence();

        assertThat(election.leader()).isEmpty();
        assertThat(lock.tryLock()).isPresent();
        assertThat(election.campaign(Bytes.EMPTY, SOON)).isPresent();
        assertThat(FencedLock.of(db, "a/q", TTL).tryLock()).isPresent();
        assertThat(FencedLock.of(db, "a/c", TTL).tryLock()).isPresent();
    }

    @Test
    void a_leader_that_moves_its_key_to_another_lease_stays_the_leader() throws Exception {
        long token = put("a/10000004a", "first", LEASE);
        put("a/10000004a", "resumed", LEASE + 1);

        assertThat(election.campaign(Bytes.EMPTY, SOON)).isEmpty();
        assertThat(election.leader()).hasValue(new Leader(Bytes.of("resumed"), token));
    }

    @Test
    void java_and_etcd_leaders_are_reported_in_order() throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        Observer<Optional<Leader>> observer = leader -> seen.add(proposal(leader));
        try (WatchHandle watching = election.observe(observer)) {
            await().until(() -> seen.contains("none"));
            Leadership first = election.campaign("java");
            put("a/ff", "second", 0xff);
            put("a/fe", "third", 0xfe);
            other.put("a/data", "unrelated");
            assertThat(proposal(election.leader())).isEqualTo("java");
            first.resign();
            put("a/c/00000000000000fd", "fourth", 0xfd);
            assertThat(proposal(election.leader())).isEqualTo("second");
            put("a/ff", "proclaimed", 0xff);
            store.endLease(0xff);
            store.endLease(0xfe);

            await().until(() -> seen.contains("fourth"));
            assertThat(seen).containsExactly("none", "java", "second", "proclaimed", "third", "fourth");
        }
    }

    @Test
    void an_observer_reports_nothing_while_the_oldest_key_is_undetermined() {
        List<WatchListener> listeners = new ArrayList<>();
        InvocationHandler capturing = (proxy, method, arguments) -> {
            listeners.add((WatchListener) arguments[1]);
            return null;
        };
        Class<?>[] types = {KvClient.class};
        KvClient member = (KvClient) Proxy.newProxyInstance(getClass().getClassLoader(), types, capturing);
        List<String> seen = new ArrayList<>();
        LeaderElection.of(member, "a", TTL).observe(leader -> seen.add(proposal(leader)));
        KeyValue ended = new KeyValue(Bytes.of("a/ff"), Bytes.EMPTY, 2, 2, 1, -1);
        KeyValue java = new KeyValue(Bytes.of("a/c/00000000000000fe"), Bytes.of("java"), 3, 3, 1, 0xfe);

        listeners.get(0).told(new WatchItem.Snapshot(3, List.of(ended, java), true));
        assertThat(seen).isEmpty();
        listeners.get(0).told(new WatchItem.Snapshot(4, List.of(java), true));
        assertThat(seen).containsExactly("java");
    }

    private static String proposal(Optional<Leader> leader) {
        return leader.map(Leader::proposalText).orElse("none");
    }

    @Test
    void a_lock_is_acquired_although_the_grants_are_narrowed_during_its_read_of_the_waiters() throws Exception {
        AtomicBoolean narrowed = new AtomicBoolean();
        InvocationHandler deniesOnce = (proxy, method, arguments) -> {
            if (arguments != null
                    && arguments[0] instanceof Range range
                    && !range.keys().start().startsWith(Bytes.of("a/q/"))
                    && !narrowed.getAndSet(true)) {
                throw new PermissionDeniedException("denied", null);
            }
            return method.invoke(db, arguments);
        };
        Class<?>[] types = {KvClient.class};
        KvClient limited = (KvClient) Proxy.newProxyInstance(getClass().getClassLoader(), types, deniesOnce);

        assertThat(FencedLock.of(limited, "a", TTL).lockAndGetFence()).isPositive();
        assertThat(narrowed).isTrue();
    }

    @Test
    void a_user_who_is_denied_the_waiters_is_told_what_to_grant_and_leaves_no_lease() {
        ErrorDetail detail = ErrorDetail.of(ErrorDetail.Kind.READ_DENIED, "a/");
        InvocationHandler onlyTheQueue = (proxy, method, arguments) -> {
            Object request = arguments == null ? method : arguments[0];
            List<?> parts = request instanceof Txn txn ? txn.success() : List.of(request);
            if (parts.stream()
                    .anyMatch(part ->
                            part instanceof Range range && !range.keys().start().startsWith(Bytes.of("a/q/")))) {
                throw new PermissionDeniedException("denied", null).initDetail(detail);
            }
            return method.invoke(db, arguments);
        };
        Class<?>[] types = {KvClient.class};
        KvClient limited = (KvClient) Proxy.newProxyInstance(getClass().getClassLoader(), types, onlyTheQueue);

        assertThatThrownBy(FencedLock.of(limited, "a", TTL)::lockAndGetFence)
                .isInstanceOfSatisfying(
                        PermissionDeniedException.class,
                        denied -> assertThat(denied.detail()).isEqualTo(detail))
                .hasMessageContaining("'a' needs 'read' on its own keys");
        assertThat(store.leases()).isEmpty();
    }
}
