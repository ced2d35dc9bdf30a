package io.ratiskv.client;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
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
        KvClient db = KvClient.builder()
                .endpoints(member.address())
                .inFlightMax(WRITES + 1)
                .deadline(Duration.ofMinutes(5))
                .build();
        try {
            db.get("a");
            member.pause();
            List<CompletableFuture<PutResult>> writes = new ArrayList<>();
            for (int i = 0; i < WRITES; i++) {
                writes.add(db.async().put("k", "v"));
            }
            // Comes to the network thread after all of them: to look through those that wait for each takes half a
            // minute.
            assertThat(db.async().withDeadline(Duration.ofMillis(1)).get("a"))
                    .failsWithin(TIMEOUT)
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(UnavailableException.class);
            db.close(Duration.ZERO);
            assertThat(writes).allMatch(CompletableFuture::isDone);
        } finally {
            db.close(Duration.ZERO);
            member.close();
        }
    }
}
