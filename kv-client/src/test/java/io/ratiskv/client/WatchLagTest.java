package io.ratiskv.client;

import static io.ratiskv.client.WatchItems.begun;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class WatchLagTest extends TwoMembers {
    private static final Duration LATE = Duration.ofMillis(100);

    @Test
    void watch_lag_grows_while_a_consumer_stalls_and_shrinks_when_it_catches_up() throws InterruptedException {
        assertThat(db.watchLag()).isZero();
        try (WatchStream watch = db.watch(Watch.prefix("a"))) {
            begun(watch);
            await().until(() -> db.watchLag().compareTo(LATE) > 0);

            await().until(() -> {
                watch.poll(Duration.ofSeconds(1));
                db.watchLag(); // Starts a measurement.
                watch.poll(Duration.ofSeconds(1));
                return db.watchLag().compareTo(LATE) < 0;
            });
        }
        await().until(() -> db.watchLag().isZero());
    }

    @Test
    void watch_lag_is_the_lag_of_the_slowest_watch() throws InterruptedException {
        try (WatchStream hangs = db.watch(Watch.prefix("a"));
                WatchStream follows = db.watch(Watch.prefix("b"))) {
            begun(hangs);
            await().until(() -> {
                follows.poll(Duration.ofMillis(1));
                return db.watchLag().compareTo(LATE) > 0;
            });
        }
    }
}
