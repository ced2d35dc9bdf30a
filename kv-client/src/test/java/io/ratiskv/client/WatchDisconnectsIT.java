package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
                KvClient client = untimed(one, two).name("disconnects").build();
                KvClient writer = untimed(one, two).build();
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
            await().until(() -> one.watches().open() + two.watches().open() <= 1);
        }
    }

    private static int threads() {
        return (int) Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("disconnects"))
                .count();
    }
}
