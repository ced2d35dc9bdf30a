package io.ratiskv.client.recipes;

import io.ratiskv.client.Fence;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.Put;
import io.ratiskv.client.WatchHandle;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;

/** The examples of docs/develop/leases.md. */
final class LeasesGuide {
    private final KvClient db;
    private final DataSource source;

    LeasesGuide(KvClient db, DataSource source) {
        this.db = db;
        this.source = source;
    }

    void leases() {
        try (Lease lease = db.leases().grant(Duration.ofSeconds(10))) {
            db.put(Put.of("workers/7", "here").withLease(lease.id()));
            lease.onState(state -> System.out.println("lease " + lease.id() + " is " + state));
            work();
        }
    }

    void locks() throws Exception {
        FencedLock lock = FencedLock.of(db, "locks/report", Duration.ofSeconds(10));
        long fence = lock.lockAndGetFence();
        try {
            db.withFences(lock.fence()).put("report/latest", "made by " + fence);
        } finally {
            lock.unlock();
        }
        String report = lock.whileHeld(token -> {
            db.withFences(token).put("report/state", "running");
            return makeReport();
        });
        db.admin().protect(KeyRange.prefix("report/"));
        JdbcFence fences = JdbcFence.inTable("fences");
        try (Connection tx = source.getConnection()) {
            tx.setAutoCommit(false);
            fences.check(tx, "report", lock.fence().token());
            write(tx);
            tx.commit();
        }
        System.out.println(report);
    }

    void elections() throws Exception {
        LeaderElection election = LeaderElection.of(db, "elections/shop", Duration.ofSeconds(10));
        try (WatchHandle watching = election.observe(leader -> System.out.println("leader: " + leader));
                Leadership leadership = election.campaign("host-1:80")) {
            leadership.whileLeading(token -> {
                lead(token);
                return null;
            });
        }
    }

    long others() throws Exception {
        Semaphore imports = Semaphore.of(db, "limits/imports", Duration.ofSeconds(10));
        imports.init(3); // sets the number of permits unless it is already set; acquire waits until then
        try (Permit permit = imports.acquire()) {
            work();
        }
        ReadWriteLock config = ReadWriteLock.of(db, "locks/config", Duration.ofSeconds(10));
        config.readLock().whileHeld(token -> readConfig());

        CountDownLatch ready = CountDownLatch.of(db, "latches/ready");
        ready.init(3);
        ready.countDown();
        boolean open = ready.await(Duration.ofSeconds(30));

        long next = AtomicCounter.of(db, "counters/orders").incrementAndGet();

        ServiceRegistry services = ServiceRegistry.of(db, "services", Duration.ofSeconds(10));
        try (Registration shop = services.register("shop", "shop-1", "10.0.0.1:80")) {
            services.lookup("shop").forEach(instance -> System.out.println(instance.payloadText()));
            work();
        }
        return open ? next : 0;
    }

    private void work() {
        System.out.println("works");
    }

    private String makeReport() {
        return "report";
    }

    private String readConfig() {
        return "config";
    }

    private void lead(Fence token) {
        System.out.println("leads with " + token);
    }

    private void write(Connection tx) {
        System.out.println("writes with " + tx);
    }

    static boolean limitedWait(List<String> endpoints) throws InterruptedException {
        KvClient impatient = KvClient.builder()
                .endpoints(endpoints)
                .deadline(Duration.ofMillis(500))
                .build();
        FencedLock lock = FencedLock.of(impatient, "locks/report", Duration.ofSeconds(10));
        boolean acquired = lock.tryLock(Duration.ofMillis(200)).isPresent();
        return acquired;
    }
}
