package io.ratiskv.applications;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Leases;
import io.ratiskv.client.Range;
import io.ratiskv.client.recipes.LockLostException;
import io.ratiskv.spring.KvLock;
import io.ratiskv.spring.KvLockProvider;
import io.ratiskv.spring.KvLockRegistry;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The locks of Spring Integration and of ShedLock. */
@SuppressWarnings("LockNotBeforeTry") // unlocking is what these tests examine
class LocksIT extends SharedCluster {

    private final KvLockRegistry registry = new KvLockRegistry(cluster.client(), "locks/", BEYOND_TIMEOUT);

    private boolean isFreeForAnotherThread(String key) {
        return CompletableFuture.supplyAsync(() -> {
                    boolean free = registry.obtain(key).tryLock();
                    if (free) {
                        registry.obtain(key).unlock();
                    }
                    return free;
                })
                .join();
    }

    @Test
    void a_held_lock_is_reentrant_and_is_released_however_many_others_were_obtained() {
        registry.obtain("stock").lock();
        for (int order = 0; order <= 100_000; order++) {
            registry.obtain("order-" + order);
        }
        assertThat(registry.obtain("stock").tryLock()).isTrue();

        registry.obtain("stock").unlock();
        assertThat(isFreeForAnotherThread("stock")).isFalse();
        registry.obtain("stock").unlock();
        assertThat(isFreeForAnotherThread("stock")).isTrue();
        assertThatThrownBy(registry.obtain("stock")::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void unlocking_a_lost_lock_reports_its_fence_and_the_next_hold_has_a_greater_one(KvClient db) {
        KvLock lock = new KvLockRegistry(withLongDeadlines(db), "locks/", BEYOND_TIMEOUT).obtain("lost");
        lock.lock();
        long fence = lock.fence().token();
        db.leases()
                .revoke(db.range(Range.prefix("locks/lost/")).entries().get(0).lease());

        assertThatThrownBy(lock::unlock)
                .isInstanceOfSatisfying(
                        LockLostException.class,
                        lost -> assertThat(lost.fence()).isEqualTo(fence));

        assertThat(lock.isHeld()).isFalse();
        assertThat(lock.tryLock()).isTrue();
        assertThat(lock.fence().token()).isGreaterThan(fence);
        lock.unlock();
    }

    /** Unlocking asks the store for only a second whether the lock is lost, and then assumes that it is not. */
    private static KvClient withLongDeadlines(KvClient db) {
        return (KvClient) Proxy.newProxyInstance(
                KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                    try {
                        return method.getName().equals("withDeadline")
                                ? db.withDeadline(TIMEOUT)
                                : method.invoke(db, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void only_the_interruptible_lock_methods_throw_on_an_interrupt() {
        KvLock lock = registry.obtain("interrupted");

        Thread.currentThread().interrupt();
        assertThat(lock.tryLock()).isTrue();
        assertThatThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);
        Thread.currentThread().interrupt();
        lock.unlock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(isFreeForAnotherThread("interrupted")).isTrue();
    }

    private static Optional<SimpleLock> lockJob(String name, Duration atMost, Duration atLeast) {
        return new KvLockProvider(cluster.client(), "locks/shedlock/")
                .lock(new LockConfiguration(Instant.now(), name, atMost, atLeast));
    }

    @Test
    void a_job_lock_of_any_duration_is_exclusive_until_it_is_unlocked() {
        for (Duration atMost : new Duration[] {ofHours(1), ofDays(3)}) {
            SimpleLock lock = lockJob("import", atMost, ZERO).orElseThrow();
            assertThat(lockJob("import", atMost, ZERO)).isEmpty();
            SimpleLock extended = lock.extend(atMost, ZERO).orElseThrow();
            assertThat(lockJob("import", atMost, ZERO)).isEmpty();

            Thread.currentThread().interrupt();
            extended.unlock();
            assertThat(Thread.interrupted()).isTrue();
            lockJob("import", atMost, ZERO).orElseThrow().unlock();
        }
    }

    @Test
    void a_job_that_outlasts_its_lock_cannot_release_or_extend_that_of_its_successor(KvClient db) {
        for (Duration atMost : new Duration[] {ofMillis(10), BEYOND_TIMEOUT}) {
            SimpleLock unlocked = lockJob("slow", atMost, ZERO).orElseThrow();
            endLease(db, "slow", atMost);
            SimpleLock extended = await().until(() -> lockJob("slow", atMost, ZERO), Optional::isPresent)
                    .orElseThrow();
            endLease(db, "slow", atMost);
            SimpleLock successor = await().until(() -> lockJob("slow", ofHours(1), ZERO), Optional::isPresent)
                    .orElseThrow();

            unlocked.unlock();
            assertThat(extended.extend(ofHours(1), ZERO)).isEmpty();

            assertThat(lockJob("slow", ofHours(1), ZERO)).isEmpty();
            successor.unlock();
        }
    }

    /** Stands for the expiry of the lock's lease. A lock that is too short for a lease expires by itself. */
    private static void endLease(KvClient db, String job, Duration atMost) {
        if (atMost.compareTo(Leases.TTL_MIN) >= 0) {
            long lease = db.get("locks/shedlock/" + job).orElseThrow().lease();
            assertThat(db.leases().timeToLive(lease, false).ttl()).isEqualTo(atMost);
            db.leases().revoke(lease);
        }
    }

    static class Report {
        private final AtomicInteger runs = new AtomicInteger();

        @SchedulerLock(name = "report", lockAtLeastFor = "30m")
        public void write() {
            runs.incrementAndGet();
        }

        public int runs() {
            return runs.get();
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableSchedulerLock(defaultLockAtMostFor = "1h")
    static class Jobs {
        @Bean
        Report report() {
            return new Report();
        }
    }

    @Test
    void an_annotated_job_runs_once_within_its_minimum_duration() {
        try (ConfigurableApplicationContext jobs = new SpringApplicationBuilder(Jobs.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--spring.main.banner-mode=off",
                        Arguments.NO_DATABASE,
                        "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints()))) {
            Report report = jobs.getBean(Report.class);

            report.write();
            report.write();

            assertThat(report.runs()).isEqualTo(1);
        }
        assertThat(lockJob("report", ofHours(1), ZERO)).isEmpty();
    }
}
