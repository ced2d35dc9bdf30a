package io.ratiskv.client;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.UntimedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** A client of two scripted members with one store. */
abstract class TwoMembers {
    final FakeStore store = new FakeStore();
    final FakeMember one = FakeMember.start(store);
    final FakeMember two = FakeMember.start(store);
    final KvClient db = builder(one, two).build();

    @AfterEach
    void close() {
        db.close(Duration.ZERO);
        one.close();
        two.close();
    }

    static KvClientBuilder builder(FakeMember... members) {
        return KvClient.builder()
                .endpoints(List.of(members).stream().map(FakeMember::address).toList())
                .deadline(TIMEOUT)
                .attemptTimeout(Duration.ofMillis(500));
    }

    /**
     * Has timeouts that outlast any test. A call that returns has not waited for one of them, so a test need not
     * measure how long it took.
     */
    static KvClientBuilder untimed(FakeMember... members) {
        return builder(members)
                .deadline(UntimedCluster.TIMEOUT)
                .attemptTimeout(UntimedCluster.TIMEOUT)
                .connectTimeout(UntimedCluster.TIMEOUT);
    }
}
