package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.wire.Identity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Repeatedly revokes and grants a user's role while she writes, reads and watches on all members and leaders are
 * killed. Between an acknowledged revocation and the next grant, the key has a secret value. During that time she must
 * neither read it nor write.
 */
@Tag("soak")
class RevocationRaceIT {
    private static final int ROUNDS = Integer.getInteger("rounds", 12);
    private static final long ROUND_MILLIS = 1_000;
    private static final String KEY = "k";
    private static final String SECRET = "secret";
    private static final String PASSWORD = "canary";

    /** Revisions between which she may do nothing. */
    private record Forbidden(long from, long to) {}

    private final Queue<Long> written = new ConcurrentLinkedQueue<>();
    private final Queue<String> seen = new ConcurrentLinkedQueue<>();
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong denied = new AtomicLong();
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong past = new AtomicLong();
    private final AtomicBoolean over = new AtomicBoolean();
    private volatile boolean mayRead = true;

    @Test
    void no_write_read_or_watch_event_is_permitted_after_an_acknowledged_role_revocation() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        Queue<Forbidden> forbidden = new ConcurrentLinkedQueue<>();
        try (LocalCluster cluster = LocalCluster.start(
                        ClusterSpec.named("revocation").longElectionTimeouts().secured());
                KvClient admin = Identity.of(KvClient.builder())
                        .endpoints(cluster.endpoints().split(","))
                        .deadline(TIMEOUT)
                        .build()) {
            cluster.awaitLeader(TIMEOUT);
            admin.put(KEY, "public");
            admin.accessControl()
                    .grant(
                            "role",
                            List.of(
                                    Grant.of(Grant.Verb.READ, KeyRange.key(KEY)),
                                    Grant.of(Grant.Verb.WRITE, KeyRange.key(KEY))));
            admin.accessControl().addUser("ann", List.of("role"), PASSWORD);
            Path trusted =
                    Identity.userIn(cluster.directory().resolve("certificates")).resolve("ca.crt");
            for (Member member : cluster.members()) {
                for (Work work : List.<Work>of(this::write, this::read, this::watch)) {
                    threads.execute(() -> repeat(member, trusted, work));
                }
            }
            for (int round = 0; round < ROUNDS; round++) {
                Thread.sleep(ROUND_MILLIS);
                Optional<Member> killed = round % 3 == 2 ? cluster.leader() : Optional.empty();
                killed.ifPresent(Member::kill);
                admin.accessControl().removeRoles("ann", List.of("role"));
                mayRead = false;
                long from = admin.put(KEY, SECRET).revision();
                killed.ifPresent(Member::start);
                Thread.sleep(ROUND_MILLIS);
                forbidden.add(new Forbidden(from, admin.put(KEY, "public").revision()));
                mayRead = true;
                admin.accessControl().addRoles("ann", List.of("role"));
            }
            over.set(true);
            threads.shutdown();
            assertThat(threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } finally {
            over.set(true);
            threads.shutdownNow();
        }
        System.out.printf(
                "%d revocations: %d writes, %d reads, %d events, %d of them seen later, %d denials%n",
                ROUNDS, written.size(), reads.get(), events.get(), past.get(), denied.get());
        assertThat(seen).isEmpty();
        assertThat(written)
                .hasSizeGreaterThan(ROUNDS)
                .noneMatch(revision ->
                        forbidden.stream().anyMatch(time -> time.from() <= revision && revision <= time.to()));
        assertThat(reads).hasPositiveValue();
        assertThat(events).hasPositiveValue();
        assertThat(denied).hasPositiveValue();
    }

    /**
     * What she does again and again, each by itself: who may no longer write would not come to see what a watch still
     * brings.
     */
    private interface Work {
        void once(KvClient ann) throws InterruptedException;
    }

    private void repeat(Member member, Path trusted, Work work) {
        try (KvClient ann = KvClient.builder()
                .endpoints(member.endpoint())
                .trust(trusted)
                .login("ann", () -> PASSWORD)
                .deadline(Duration.ofSeconds(2))
                .build()) {
            while (!over.get()) {
                try {
                    work.once(ann);
                } catch (PermissionDeniedException e) {
                    denied.incrementAndGet();
                } catch (KvException unavailable) {
                    // A leader was killed.
                } catch (InterruptedException e) {
                    return;
                }
            }
        }
    }

    private void write(KvClient ann) {
        written.add(ann.put(KEY, "hers").revision());
    }

    private void read(KvClient ann) {
        look("read", ann.get(KEY).orElseThrow().valueText());
        reads.incrementAndGet();
    }

    private void watch(KvClient ann) throws InterruptedException {
        try (WatchStream watch = ann.watch(Watch.key(KEY))) {
            while (!over.get()) {
                if (watch.poll(Duration.ofMillis(50)).orElse(null) instanceof WatchItem.Changes changes) {
                    changes.events().forEach(event -> {
                        events.incrementAndGet();
                        // A user who regains access may read past values, because a watch resumes where it stopped.
                        if (mayRead && event.keyValue().valueText().equals(SECRET)) {
                            past.incrementAndGet();
                        } else {
                            look("watched", event.keyValue().valueText());
                        }
                    });
                }
            }
        }
    }

    private void look(String how, String value) {
        if (value.equals(SECRET)) {
            seen.add(how);
        }
    }
}
