package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ManyWritesTest {
    private static final int WRITES = 60_000;

    @Tag("extended")
    @Test
    void many_writes_waiting_for_the_session_do_not_block_the_network_thread() throws Exception {
        FakeMember member = FakeMember.start(new FakeStore());
        KvClient db =
                untimed(member).name("many-writes").inFlightMax(WRITES + 1).build();
        try {
            db.get("a");
            member.pause();
            List<CompletableFuture<PutResult>> writes = new ArrayList<>();
            for (int i = 0; i < WRITES; i++) {
                writes.add(db.async().put("k", "v"));
            }
            // This call reaches the network thread after all writes.
            assertThat(db.async().withDeadline(Duration.ofMillis(1)).get("a"))
                    .failsWithin(TIMEOUT)
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(UnavailableException.class);
            // A search through the waiting writes for each new one takes half a minute.
            assertThat(processorTime("many-writes-net")).isLessThan(Duration.ofSeconds(10));
            db.close(Duration.ZERO);
            assertThat(writes).allMatch(CompletableFuture::isDone);
        } finally {
            db.close(Duration.ZERO);
            member.close();
        }
    }

    private static Duration processorTime(String threadName) {
        Thread thread = Thread.getAllStackTraces().keySet().stream()
                .filter(each -> each.getName().equals(threadName))
                .findAny()
                .orElseThrow();
        return Duration.ofNanos(ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()));
    }
}
