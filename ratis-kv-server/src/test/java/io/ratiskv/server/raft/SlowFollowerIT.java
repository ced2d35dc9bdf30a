package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower whose log stands still for a while, over real Ratis. */
class SlowFollowerIT {
    /** The name under which Ratis lets a test see what a member receives: {@code RaftServerImpl.APPEND_ENTRIES}. */
    private static final String RECEIVED = "RaftServerImpl.appendEntries";

    /** The number of messages with entries that Ratis allows in flight. */
    private static final int WINDOW = 8;

    /** Ratis sends one when half the shortest election timeout has passed, and none within a quarter of it. */
    private static final long HEARTBEAT_MILLIS_MIN = LocalGroup.ELECTION_TIMEOUT.toMillis() / 4;

    private static final int POLLS = 10;

    @TempDir
    Path root;

    @AfterEach
    void let_go() {
        CodeInjectionForTesting.remove(RECEIVED);
    }

    @Test
    void heartbeats_keep_their_normal_rate_while_entries_wait_for_the_disk_of_a_follower() throws Exception {
        AtomicInteger heartbeats = new AtomicInteger();
        CountDownLatch diskStandsStill = new CountDownLatch(1);
        try (LocalGroup group = new LocalGroup(root, 2)) {
            group.start("n1");
            group.start("n2");
            group.put("a", 1);
            CodeInjectionForTesting.put(RECEIVED, (member, leader, received) -> {
                if (((AppendEntriesRequestProto) received[1]).getEntriesCount() == 0) {
                    heartbeats.incrementAndGet();
                } else {
                    awaitEnd(diskStandsStill);
                }
                return true;
            });
            List<CompletableFuture<?>> writes = new ArrayList<>();
            for (int i = 0; i < 2 * WINDOW; i++) {
                writes.add(group.propose("key " + i, LocalGroup.ENTRY_BYTES_MAX * 3 / 4));
            }

            heartbeats.set(0);
            long begun = System.nanoTime();
            // Polls measure the election timeout, so that a pause of the JVM cannot use it up.
            AtomicInteger polls = new AtomicInteger();
            await().pollInterval(LocalGroup.ELECTION_TIMEOUT.dividedBy(POLLS))
                    .until(() -> polls.incrementAndGet() >= POLLS);
            assertThat(writes.stream().noneMatch(CompletableFuture::isDone)).isTrue();

            long elapsedMillis = Duration.ofNanos(System.nanoTime() - begun).toMillis();
            assertThat(heartbeats).hasValueBetween(1, (int) (elapsedMillis / HEARTBEAT_MILLIS_MIN) + 5);
            diskStandsStill.countDown();
            for (CompletableFuture<?> write : writes) {
                write.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            assertThat(group.faults).isEmpty();
        }
    }

    private static void awaitEnd(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
