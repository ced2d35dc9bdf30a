package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Delete;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.Op;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.client.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/**
 * Threads of several clients compete for one name, while they time out, are interrupted and paused, the store fails
 * over, and an operator revokes leases and deletes keys. The store's history must justify every acquisition.
 */
@Tag("extended")
class RecipesPropertyTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final int CLIENTS = 3;
    private static final int PERMITS = 3;

    enum Recipe {
        LOCK,
        READ_WRITE_LOCK,
        SEMAPHORE,
        ELECTION
    }

    enum Action {
        WAIT,
        TRY,
        RELEASE,
        INTERRUPT,
        PAUSE,
        FAIL_OVER,
        REVOKE,
        DELETE,
        DELETE_ALL
    }

    record Step(Action action, int choice) {}

    private record Hold(long token, BooleanSupplier believed, Runnable release) {}

    /** A client whose next transaction can be applied without a response, as when the leader fails. */
    private static final class FailingKv extends MemoryKv {
        private final AtomicBoolean losesResponse = new AtomicBoolean();

        FailingKv(MemoryStore store, int number) {
            super(store, "client " + number, Consistency.LINEARIZABLE);
        }

        @Override
        public TxnResult txn(Txn txn) {
            TxnResult result = super.txn(txn);
            if (losesResponse.getAndSet(false)) {
                throw new UnavailableException("the leader has failed", List.of(), null);
            }
            return result;
        }
    }

    /** One call of a recipe on its own thread, which keeps what it has acquired until it is told to release it. */
    private static final class Caller {
        private final CompletableFuture<Boolean> finish = new CompletableFuture<>();
        private final FutureTask<Boolean> task;
        private final Thread thread;
        private volatile @Nullable Hold hold;

        Caller(Callable<Optional<Hold>> acquire) {
            task = new FutureTask<>(() -> {
                try {
                    acquire.call().ifPresent(acquired -> {
                        hold = acquired;
                        finish.join();
                        acquired.release().run();
                    });
                    return true;
                } catch (InterruptedException | UnavailableException documented) {
                    return false;
                }
            });
            thread = new Thread(task, "caller");
            thread.setDaemon(true);
            thread.start();
        }

        Stream<Hold> holds() {
            return Stream.ofNullable(hold);
        }
    }

    @Provide
    Arbitrary<List<Step>> schedules() {
        Arbitrary<Action> action = Arbitraries.oneOf(
                Arbitraries.of(Action.class), Arbitraries.of(Action.WAIT, Action.TRY, Action.RELEASE));
        return Combinators.combine(action, Arbitraries.integers().between(0, 59))
                .as(Step::new)
                .list()
                .ofMinSize(20)
                .ofMaxSize(50);
    }

    @Property(tries = 60, shrinking = ShrinkingMode.OFF)
    void what_callers_believe_agrees_with_the_store_and_every_wait_ends(
            @ForAll Recipe recipe, @ForAll("schedules") List<Step> schedule) throws Exception {
        MemoryStore store = new MemoryStore();
        MemoryKv operator = store.client("operator");
        Semaphore.of(operator, "a", TTL).init(PERMITS);
        List<FailingKv> clients = IntStream.range(0, CLIENTS)
                .mapToObj(i -> new FailingKv(store, i))
                .toList();
        List<Caller> callers = new ArrayList<>();
        for (Step step : schedule) {
            int choice = step.choice();
            FailingKv client = clients.get(choice % CLIENTS);
            List<Caller> active =
                    callers.stream().filter(caller -> !caller.task.isDone()).toList();
            switch (step.action()) {
                case WAIT ->
                    callers.add(new Caller(() -> acquire(recipe, client, choice, BEYOND_TIMEOUT.multipliedBy(2))));
                case TRY ->
                    callers.add(new Caller(() -> acquire(recipe, client, choice, Duration.ofMillis(choice % 5))));
                case RELEASE ->
                    pick(active.stream().filter(caller -> caller.hold != null).toList(), choice)
                            .ifPresent(caller -> caller.finish.complete(true));
                case INTERRUPT -> pick(active, choice).ifPresent(caller -> caller.thread.interrupt());
                case PAUSE -> {
                    List<Hold> removed = removedHolds(callers, operator);
                    client.pause();
                    store.pass(TTL.multipliedBy(choice).dividedBy(30));
                    client.resume();
                    store.pass(TTL);
                    assertThat(removed).noneMatch(hold -> hold.believed().getAsBoolean());
                }
                case FAIL_OVER -> {
                    client.losesResponse.set(true);
                    clients.forEach(each -> each.cut(true));
                    store.pass(TTL.multipliedBy(choice).dividedBy(60));
                    store.compact();
                    clients.forEach(each -> each.cut(false));
                }
                case REVOKE -> pick(store.leases(), choice).ifPresent(store::endLease);
                case DELETE -> pick(entries(operator), choice).ifPresent(entry -> operator.delete(entry.key()));
                case DELETE_ALL ->
                    operator.txn(Txn.of(entries(operator).stream()
                            .map(entry -> Delete.key(entry.key()))
                            .toArray(Op[]::new)));
            }
            // Most steps find the callers waiting, and the others race with them.
            soon().until(() -> choice % 7 == 0
                    || callers.stream().noneMatch(caller -> caller.thread.getState() == Thread.State.RUNNABLE));
        }

        callers.forEach(caller -> caller.finish.complete(true));
        // Ends the entries whose revocation has failed.
        store.pass(TTL);
        for (Caller caller : callers) {
            assertThat(caller.task).succeedsWithin(TIMEOUT);
        }
        store.pass(TTL);
        assertThat(store.leases()).isEmpty();
        assertThat(store.openWatches()).isEmpty();
        assertThat(callers.stream().flatMap(Caller::holds).map(Hold::token).toList())
                .doesNotHaveDuplicates()
                .isSubsetOf(everAdmitted(recipe, store));
    }

    private static ConditionFactory soon() {
        return await().pollInSameThread().pollInterval(Duration.ofMillis(1)).atMost(BEYOND_TIMEOUT);
    }

    private static <T> Optional<T> pick(List<T> all, int choice) {
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(choice % all.size()));
    }

    private static List<KeyValue> entries(MemoryKv operator) {
        return operator.range(Range.all()).entries().stream()
                .filter(entry -> entry.lease() != 0)
                .toList();
    }

    private static List<Hold> removedHolds(List<Caller> callers, MemoryKv operator) {
        return callers.stream()
                .flatMap(Caller::holds)
                .filter(hold -> entries(operator).stream().noneMatch(entry -> entry.createRevision() == hold.token()))
                .toList();
    }

    private static Optional<Hold> acquire(Recipe recipe, KvClient db, int choice, Duration timeout)
            throws InterruptedException {
        ReadWriteLock shared = ReadWriteLock.of(db, "a", TTL);
        return switch (recipe) {
            case LOCK -> acquire(FencedLock.of(db, "a", TTL), timeout);
            case READ_WRITE_LOCK -> acquire(choice % 2 == 0 ? shared.readLock() : shared.writeLock(), timeout);
            case SEMAPHORE ->
                Semaphore.of(db, "a", TTL)
                        .tryAcquire(1 + choice % 2, timeout)
                        .map(permit -> new Hold(permit.fence().token(), permit::isHeld, permit::close));
            case ELECTION ->
                LeaderElection.of(db, "a", TTL)
                        .campaign(Bytes.EMPTY, timeout)
                        .map(leader -> new Hold(leader.token(), leader::isLeader, leader::resign));
        };
    }

    private static Optional<Hold> acquire(FencedLock lock, Duration timeout) throws InterruptedException {
        if (lock.tryLock(timeout).isEmpty()) {
            return Optional.empty();
        }
        AtomicBoolean believed = new AtomicBoolean();
        lock.onState(state -> believed.set(state == Lease.State.ALIVE || state == Lease.State.AT_RISK));
        return Optional.of(new Hold(lock.fence().token(), believed::get, lock::unlock));
    }

    /** Returns the tokens of the entries that existed and had no blocker at some revision. */
    private static Set<Long> everAdmitted(Recipe recipe, MemoryStore store) {
        Set<Long> admitted = new HashSet<>();
        Map<Bytes, KeyValue> queue = new LinkedHashMap<>();
        for (List<Event> revision : store.history()) {
            revision.forEach(event ->
                    queue.compute(event.key(), (key, old) -> event.keyValue().lease() == 0 ? null : event.keyValue()));
            int wanted = 0;
            boolean onlyReaders = true;
            for (KeyValue entry : queue.values()) {
                wanted += recipe == Recipe.SEMAPHORE ? Integer.parseInt(entry.valueText()) : PERMITS;
                onlyReaders &= entry.keyText().startsWith("a/rw/r/");
                if (wanted <= PERMITS || onlyReaders) {
                    admitted.add(entry.createRevision());
                }
            }
        }
        return admitted;
    }
}
