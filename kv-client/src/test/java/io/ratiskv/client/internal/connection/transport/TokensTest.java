package io.ratiskv.client.internal.connection.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class TokensTest {
    @Test
    void a_supplier_whose_call_never_returns_is_called_again() {
        CompletableFuture<String> hanging = new CompletableFuture<>();
        AtomicBoolean first = new AtomicBoolean(true);
        Tokens tokens = new Tokens(
                () -> first.getAndSet(false) ? hanging.join() : "a.b.c",
                Duration.ofMillis(200),
                call -> new Thread(call).start());
        try {
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(tokens.fetch())
                            .succeedsWithin(Duration.ofSeconds(1))
                            .isEqualTo("a.b.c"));
        } finally {
            hanging.complete("");
        }
    }
}
