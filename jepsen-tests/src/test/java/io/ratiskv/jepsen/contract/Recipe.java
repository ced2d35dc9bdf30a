package io.ratiskv.jepsen.contract;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.client.recipes.LeaderElection;
import io.ratiskv.client.recipes.Leadership;
import io.ratiskv.client.recipes.Permit;
import io.ratiskv.client.recipes.ReadWriteLock;
import io.ratiskv.client.recipes.Registration;
import io.ratiskv.client.recipes.Semaphore;
import io.ratiskv.client.recipes.ServiceRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The ways to hold a resource under a lease, behind one interface. */
enum Recipe {
    LOCK("/q/"),
    READ_LOCK("/rw/"),
    WRITE_LOCK("/rw/"),
    ONE_PERMIT("/"),
    ALL_PERMITS("/"),
    ELECTION("/c/"),
    REGISTRATION("/service/");

    static final int PERMITS = 3;
    static final String SERVICE = "service";

    /**
     * The thread that has acquired it must release it.
     *
     * @param token 0 for a registration
     */
    record Hold(long token, BooleanSupplier isHeld, Runnable release) {}

    private final String ownKeys;

    Recipe(String ownKeys) {
        this.ownKeys = ownKeys;
    }

    /** Returns the least that the security reference tells operators to grant. */
    KeyRange minimalGrant(String name) {
        return KeyRange.prefix(name + ownKeys);
    }

    /** Returns the range that has one key for each holder and waiter. */
    KeyRange participants(String name) {
        return isSemaphore() ? KeyRange.prefix(name + "/q/") : minimalGrant(name);
    }

    /** Returns a way to hold the same resource that excludes this one, except that registrations never conflict. */
    Recipe rival() {
        return switch (this) {
            case LOCK, ELECTION, REGISTRATION -> this;
            case READ_LOCK -> WRITE_LOCK;
            case WRITE_LOCK -> READ_LOCK;
            case ONE_PERMIT -> ALL_PERMITS;
            case ALL_PERMITS -> ONE_PERMIT;
        };
    }

    int holdersMax() {
        return switch (this) {
            case LOCK, WRITE_LOCK, ALL_PERMITS, ELECTION -> 1;
            case ONE_PERMIT -> PERMITS;
            case READ_LOCK, REGISTRATION -> Integer.MAX_VALUE;
        };
    }

    private boolean isSemaphore() {
        return this == ONE_PERMIT || this == ALL_PERMITS;
    }

    /** Must precede the first use of a name. */
    void create(KvClient db, String name) {
        if (isSemaphore()) {
            Semaphore.of(db, name, Duration.ofMinutes(1)).init(PERMITS);
        }
    }

    Hold acquire(KvClient db, String name, Duration ttl) throws InterruptedException {
        return tryAcquire(db, name, ttl, null).orElseThrow();
    }

    /** @param timeout null to wait indefinitely */
    Optional<Hold> tryAcquire(KvClient db, String name, Duration ttl, @Nullable Duration timeout)
            throws InterruptedException {
        return switch (this) {
            case LOCK -> lock(FencedLock.of(db, name, ttl), timeout);
            case READ_LOCK -> lock(ReadWriteLock.of(db, name, ttl).readLock(), timeout);
            case WRITE_LOCK -> lock(ReadWriteLock.of(db, name, ttl).writeLock(), timeout);
            case ONE_PERMIT -> permits(Semaphore.of(db, name, ttl), 1, timeout);
            case ALL_PERMITS -> permits(Semaphore.of(db, name, ttl), PERMITS, timeout);
            case ELECTION -> campaign(LeaderElection.of(db, name, ttl), timeout);
            case REGISTRATION -> register(ServiceRegistry.of(db, name, ttl));
        };
    }

    private static Optional<Hold> lock(FencedLock lock, @Nullable Duration timeout) throws InterruptedException {
        OptionalLong token = timeout == null
                ? OptionalLong.of(lock.lockAndGetFence())
                : timeout.isZero() ? lock.tryLock() : lock.tryLock(timeout);
        return token.isPresent()
                ? Optional.of(new Hold(token.getAsLong(), lock::isHeld, lock::unlock))
                : Optional.empty();
    }

    private static Optional<Hold> permits(Semaphore semaphore, int permits, @Nullable Duration timeout)
            throws InterruptedException {
        Optional<Permit> acquired =
                timeout == null ? Optional.of(semaphore.acquire(permits)) : semaphore.tryAcquire(permits, timeout);
        return acquired.map(permit -> new Hold(permit.fence().token(), permit::isHeld, permit::close));
    }

    private static Optional<Hold> campaign(LeaderElection election, @Nullable Duration timeout)
            throws InterruptedException {
        Bytes proposal = Bytes.of("proposal");
        Optional<Leadership> elected =
                timeout == null ? Optional.of(election.campaign(proposal)) : election.campaign(proposal, timeout);
        return elected.map(leader -> new Hold(leader.token(), leader::isLeader, leader::resign));
    }

    private static Optional<Hold> register(ServiceRegistry registry) {
        Registration registration = registry.register(SERVICE, UUID.randomUUID().toString(), "address");
        return Optional.of(new Hold(0, registration::isRegistered, registration::close));
    }
}
