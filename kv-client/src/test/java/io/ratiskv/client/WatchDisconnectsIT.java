package io.ratiskv.client;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import org.junit.jupiter.api.Test;

/** A watch whose connection breaks repeatedly. */
class WatchDisconnectsIT {
    @Test
    void a_thousand_disconnects_lose_no_event_and_leak_no_thread_or_watch() throws InterruptedException {
        int rounds = 1_000;
        FakeStore store = new FakeStore();
        try (FakeMember one = FakeMember.start(store);
                FakeMember two = FakeMember.start(store);
                KvClient client = KvClient.builder()
                        .endpoints(one.address(), two.address())
                        .name("disconnects")
                        .deadline(TIMEOUT)
                        .build();
                KvClient writer = KvClient.builder()
                        .endpoints(one.address(), two.address())
                        .deadline(TIMEOUT)
                        .build();
                WatchStream watch = client.watch(Watch.key("a"))) {
            WatchItems.begun(watch);
            int threads = 0;
            for (int i = 0; i < rounds; i++) {
                long revision = writer.put("a", "" + i).revision();
                assertThat(WatchItems.next(watch, 1).get(0).revision()).isEqualTo(revision);
                // The writer's connections stay.
                (one.watches().open() > 0 ? one : two).watches().cut();
                if (i == 10) {
                    threads = threads();
                }
            }
            assertThat(threads()).isPositive().isLessThanOrEqualTo(threads);
            assertThat(one.watches().open() + two.watches().open()).isLessThanOrEqualTo(1);
        }
    }

    private static int threads() {
        return (int) Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("disconnects"))
                .count();
    }
}
