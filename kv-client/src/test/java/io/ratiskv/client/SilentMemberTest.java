package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.SilentHost;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One endpoint accepts connections and never responds. The others serve the calls, which do not wait for it. */
class SilentMemberTest extends LeaderAndFollower {
    private final SilentHost silent = SilentHost.start();

    @AfterEach
    void endSilence() {
        silent.close();
    }

    @Tag("extended")
    @Test
    void a_call_with_a_deadline_shorter_than_the_attempt_timeout_still_fails_over() {
        try (KvClient db = KvClient.builder()
                .endpoints(silent.address(), leader.address(), follower.address())
                .attemptTimeout(Duration.ofSeconds(30))
                .connectTimeout(Duration.ofSeconds(30))
                .build()) {
            Kv hasty = db.withDeadline(Duration.ofSeconds(2));
            assertThat(hasty.withConsistency(Consistency.LOCAL).get("a")).isEmpty();
            assertThat(hasty.put("a", "1").revision()).isPositive();
        }
    }
}
