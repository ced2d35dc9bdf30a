package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.client.recipes.HeldTask;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leases that a client grants in advance for its locks, on a real member. */
class SpareLeasesIT {
    private static final Duration TTL = Duration.ofHours(1);

    @Test
    void a_spare_lease_serves_one_hold_may_be_revoked_and_ends_when_the_client_is_idle(@TempDir Path directory)
            throws Exception {
        try (EmbeddedMember member = EmbeddedMember.startAlone(directory).awaitReady();
                KvClient db = KvClient.builder()
                        .endpoints(member.endpoint())
                        .deadline(TIMEOUT)
                        .build()) {
            FencedLock lock = FencedLock.of(db, "a", TTL);
            HeldTask<Long> ownLease =
                    fence -> db.range(Range.prefix("a/")).entries().get(0).lease();
            List<Long> used = new ArrayList<>(List.of(lock.whileHeld(ownLease)));
            assertThat(db.leases().list()).as("after a single use").allMatch(lease -> used.contains(lease.id()));
            for (int i = 0; i < 20; i++) {
                used.add(lock.whileHeld(ownLease));
            }

            long token = lock.lockAndGetFence();
            assertThat(FencedLock.of(db, "a", TTL).tryLock()).isEmpty();
            assertThat(db.range(Range.all()).revision()).as("without joining").isEqualTo(token);
            lock.unlock();

            awaitRelease(db);
            assertThat(db.leases().list())
                    .isNotEmpty()
                    .allSatisfy(spare -> db.leases().revoke(spare.id()));
            for (int i = 0; i < 20; i++) {
                used.add(lock.whileHeld(ownLease));
            }
            assertThat(used).doesNotHaveDuplicates();

            awaitRelease(db);
            FencedLock.of(db, "a/q", TTL)
                    .whileHeld(nested -> assertThat(lock.tryLock()).isPresent());
            lock.unlock();
            long ofGateway = db.leases().grantDetached(TTL, 0);
            db.put(Put.of("a/" + Long.toHexString(ofGateway), "").withLease(ofGateway));
            assertThat(lock.tryLock()).isEmpty();
            db.leases().revoke(ofGateway);

            FencedLock deleted = FencedLock.of(db, "deleted", Duration.ofSeconds(10));
            deleted.lockAndGetFence();
            db.delete(deleted.key());
            await().pollInSameThread().until(() -> !deleted.isHeld());
            deleted.unlock();

            await().until(() -> db.leases().list().isEmpty());
        }
    }

    /** An unlock does not wait for a slow member. */
    private static void awaitRelease(KvClient db) {
        await().until(() -> db.range(Range.prefix("a/")).entries().isEmpty());
    }
}
