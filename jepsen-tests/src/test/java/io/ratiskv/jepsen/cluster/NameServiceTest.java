package io.ratiskv.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the hosts files from which Java resolves the members' names. */
class NameServiceTest {
    @TempDir
    Path directory;

    @Test
    void a_member_that_moves_is_found_at_its_new_address_by_all_members() throws IOException {
        try (NameService names = new NameService(directory, Duration.ZERO)) {
            Path first = names.hostsFileOf("kv-0");
            Path second = names.hostsFileOf("kv-1");
            names.register("kv-1.shop", "127.1.1.1");
            names.unregister("kv-1.shop", "127.1.1.1");
            names.register("kv-1.shop", "127.1.1.2");
            await().until(() -> Files.readString(first).contains("127.1.1.2 kv-1.shop")
                    && Files.readString(second).contains("127.1.1.2 kv-1.shop"));
            assertThat(Files.readString(second))
                    .contains("127.1.1.2 kv-1.shop", "127.0.0.1 localhost")
                    .doesNotContain("127.1.1.1");
        }
    }

    @Test
    void unregistering_an_old_address_keeps_the_new_one() {
        try (NameService names = new NameService(directory, Duration.ZERO)) {
            Path view = names.hostsFileOf("kv-0");
            names.register("kv-1.shop", "127.1.1.2");
            names.unregister("kv-1.shop", "127.1.1.1");
            names.register("kv-2.shop", "127.1.1.3");
            await().until(() -> Files.readString(view).contains("kv-2.shop"));
            assertThat(view).content().contains("127.1.1.2 kv-1.shop");
        }
    }

    @Test
    void a_slow_lookup_returns_the_address_at_its_completion() throws IOException {
        try (NameService names = new NameService(directory, Duration.ZERO)) {
            Path view = names.hostsFileOf("kv-0");
            names.register("kv-1.shop", "127.1.1.1");
            await().until(() -> Files.readString(view).contains("127.1.1.1"));

            names.slowDown(Duration.ofMillis(200));
            long began = System.nanoTime();
            assertThat(Files.readString(view)).contains("127.1.1.1 kv-1.shop");
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(150));
            assertThat(Files.readString(view)).contains("127.1.1.1 kv-1.shop");

            names.register("kv-1.shop", "127.1.1.2");
            await().untilAsserted(() -> assertThat(Files.readString(view))
                    .as("a slow lookup of a member that has moved")
                    .contains("127.1.1.2 kv-1.shop")
                    .doesNotContain("127.1.1.1"));

            assertThat(names.restoreSpeed()).isGreaterThanOrEqualTo(3);
            assertThat(Files.readString(view)).contains("127.1.1.2 kv-1.shop");
        }
    }
}
